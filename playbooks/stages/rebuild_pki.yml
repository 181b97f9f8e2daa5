---
# Only with -e rotate_lost. It comes before the run lock, because the records of the cluster need the signing key.
- name: Check the inventory of a cluster without pki
  hosts: "{{ ['localhost', 'all'] if rotate_lost | default('none') != 'none' else [] }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Check the inventory
      ansible.builtin.import_role:
        name: quorate.kubernetes.cluster
        tasks_from: check
      vars:
        __cluster_installs: true
        __cluster_needs: masters
        __cluster_refuses: no_start
        __cluster_updates_records: true
        __cluster_playbook: {lacks_pki: true}

- name: Rebuild a lost pki from the masters
  hosts: "{{ lookup('quorate.kubernetes.plan', 'cluster.masters') if rotate_lost | default('none') != 'none' else [] }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Read the masters, and write the directory
      ansible.builtin.import_role:
        name: quorate.kubernetes.rotate
        tasks_from: rebuild
