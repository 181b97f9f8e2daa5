---
# Proves that the latest backup restores: ansible-playbook quorate.kubernetes.drill
# It restores the snapshot into a throwaway etcd, decrypts all Secrets with the keys of the backup, and cleans up. The cluster is not changed.
# Usual variables: drill_snapshot
# Manual: docs/backup.md#test-a-backup-with-a-drill
- name: Check the inventory and observe the hosts
  import_playbook: stages/observe.yml
  vars: {__cluster_needs: etcd, __cluster_purpose: upkeep, __cluster_playbook: {waits_for_lock: true}}

- name: Test a backup
  hosts: "{{ lookup('quorate.kubernetes.plan', 'survey.etcd') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Restore the snapshot on one member, and decrypt its Secrets
      ansible.builtin.import_role:
        name: quorate.kubernetes.drill
        tasks_from: run
      # One drill for the cluster.
      run_once: true

- name: Release the run lock
  import_playbook: stages/unlock.yml
  vars: {__unlock_summarizes: false}

- name: Report the drill
  hosts: "{{ lookup('quorate.kubernetes.plan', 'survey.etcd') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  tasks:
    - name: Report the result of the drill
      ansible.builtin.import_role:
        name: quorate.kubernetes.drill
        tasks_from: report
      # One report for the cluster.
      run_once: true
