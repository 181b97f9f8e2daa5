---
- name: Start nodes
  hosts: "{{ lookup('quorate.kubernetes.steps', 'start_nodes', want='hosts') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  tasks:
    - name: Run the steps of the plan
      ansible.builtin.import_tasks: ../tasks/steps.yml
      vars: {__cluster_stages: [start_nodes], __cluster_mode: in_order}

- name: Make room for the pods that drains evict
  hosts: "{{ lookup('quorate.kubernetes.steps', 'make_room', want='hosts') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Run the steps of the plan
      ansible.builtin.import_tasks: ../tasks/steps.yml
      vars: {__cluster_stages: [make_room], __cluster_mode: in_order}
