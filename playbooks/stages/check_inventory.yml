---
# For playbooks that only install a timer on the control node. It contacts no host.
- name: Check the inventory
  hosts: "{{ query('quorate.kubernetes.first_hosts', 'localhost', 'all') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Check the inventory
      ansible.builtin.import_role:
        name: quorate.kubernetes.cluster
        tasks_from: check
      vars:
        __cluster_needs: localhost
        __cluster_refuses: unusable
        __cluster_playbook: {ignores_maintenance: true}
