---
# If etcd or the API does not respond, hosts are restarted in the order of their names.
- name: Decide the order of the restarts
  hosts: "{{ lookup('quorate.kubernetes.steps', 'order', want='hosts') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Run the steps of the plan
      ansible.builtin.import_tasks: ../tasks/steps.yml
      vars: {__cluster_stages: [order], __cluster_mode: in_order}
