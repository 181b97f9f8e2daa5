---
# For playbooks that work on files of the control node, with the variables of a master. It contacts no host, and needs no addresses.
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
        __cluster_lock: false
        __cluster_playbook: {ignores_maintenance: true}
        __cluster_observes: masters
