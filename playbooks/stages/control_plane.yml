---
# These plays need no serial. A step with the key "each" in ../files/steps.yml takes its hosts one at a time.
- name: Change etcd, and start control planes
  hosts: "{{ lookup('quorate.kubernetes.steps', 'etcd', want='hosts') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Run the steps of the plan
      ansible.builtin.import_tasks: ../tasks/steps.yml
      vars: {__cluster_stages: [etcd], __cluster_mode: in_order}

# If the load balancers listed only masters that are about to restart, the API would go down.
- name: Add new masters to the load balancers
  hosts: "{{ lookup('quorate.kubernetes.plan', 'order.add_masters') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Update the load balancer
      ansible.builtin.include_role:
        name: quorate.kubernetes.load_balancer
        tasks_from: servers

- name: Bring the control plane up to date
  hosts: "{{ lookup('quorate.kubernetes.steps', 'control_plane', want='hosts') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Run the steps of the plan
      ansible.builtin.import_tasks: ../tasks/steps.yml
      vars: {__cluster_stages: [control_plane], __cluster_mode: in_order}
