---
- name: Plan etcd
  # The playbook remove leaves the members that stay as they are.
  hosts: "{{ lookup('quorate.kubernetes.plan', 'cluster.etcd') if __plan_etcd | default(true) else [] }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  # An error here must also stop the stages that follow, on hosts without etcd.
  any_errors_fatal: true
  tasks:
    - name: Compare the member with its definition
      ansible.builtin.import_role:
        name: quorate.kubernetes.etcd
        tasks_from: plan

- name: Plan the etcd for Events
  hosts: "{{ lookup('quorate.kubernetes.plan', 'survey.with_events') if __plan_etcd | default(true) else [] }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Compare the member with its definition
      ansible.builtin.include_role:
        name: quorate.kubernetes.etcd
        tasks_from: plan_events

- name: Plan the optional components of hosts that only run etcd
  hosts: "{{ lookup('quorate.kubernetes.plan', 'survey.with_options') if __plan_etcd | default(true) else [] }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Compare the optional components with their definitions
      ansible.builtin.include_role:
        name: quorate.kubernetes.etcd
        tasks_from: plan_options

- name: Plan the control plane
  hosts: "{{ lookup('quorate.kubernetes.plan', 'cluster.masters') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Compare the control plane with its definition
      ansible.builtin.import_role:
        name: quorate.kubernetes.masters
        tasks_from: plan

- name: Plan the nodes
  hosts: "{{ lookup('quorate.kubernetes.plan', 'survey.nodes_to_compare') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Compare the node with its definition
      ansible.builtin.import_role:
        name: quorate.kubernetes.workers
        tasks_from: plan

- name: Decide the changes
  hosts: "{{ lookup('quorate.kubernetes.plan', 'cluster.hosts') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Decide which hosts each play changes
      ansible.builtin.import_role:
        name: quorate.kubernetes.cluster
        tasks_from: decide
      vars:
        __cluster_part: changes
        __cluster_compared: "{{ ['control_plane', 'nodes'] + (['etcd'] if __plan_etcd | default(true) else []) }}"

- name: Decide the order of the restarts
  import_playbook: order.yml
