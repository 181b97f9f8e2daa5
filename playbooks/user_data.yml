---
# Writes the user data with which machines join each pool: ansible-playbook quorate.kubernetes.user_data
# The files are in the user_data directory beside the inventory.
# Usual variables: pools_user_data_directory
# Manual: docs/pools.md#create-a-pool
- name: Check the inventory, and read the records
  import_playbook: stages/begin.yml
  vars:
    __cluster_lock: false
    __cluster_needs: masters
    __cluster_refuses: ineffective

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
