---
# Writes the user data with which machines join each pool: ansible-playbook -i INVENTORY quorate.kubernetes.user_data
# The files are in the folder user_data beside the inventory. No host is contacted.
- name: Check the inventory
  hosts: localhost:all
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Check the inventory
      ansible.builtin.import_role:
        name: quorate.kubernetes.cluster
        tasks_from: check
      vars:
        __cluster_needs: masters

- name: Write the user data
  hosts: "{{ lookup('quorate.kubernetes.plan', 'cluster.masters') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Write the files
      ansible.builtin.import_role:
        name: quorate.kubernetes.pools
        tasks_from: user_data
      # They are files of the control node.
      run_once: true
