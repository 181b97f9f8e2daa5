---
# Saves an etcd snapshot on a member and on the control node, and the CAs and keys in an encrypted archive.
# It fails unless the archive decrypts the snapshot. With cluster_remote, both also go there.
# Manual: docs/backup.md#make-a-backup
- name: Check the inventory and observe the hosts
  import_playbook: stages/observe.yml
  vars: {__cluster_needs: etcd, __cluster_purpose: upkeep, __cluster_saves_keys: true, __cluster_playbook: {waits_for_lock: true}}

- name: Read the data of the members, if etcd has no quorum
  hosts: "{{ [] if lookup('quorate.kubernetes.plan', 'survey.with_quorum') else lookup('quorate.kubernetes.plan', 'cluster.etcd') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  tasks:
    # The limit may leave out the members that have it.
    - name: Check whether etcd has quorum
      ansible.builtin.import_role:
        name: quorate.kubernetes.restore
        tasks_from: etcd_status

    - name: Read the data
      ansible.builtin.include_role:
        name: quorate.kubernetes.restore
        tasks_from: read_member
      vars: {restore_from: members}
      when: not __restore_quorum

- name: Save an etcd snapshot, and the keys that decrypt it
  import_playbook: stages/backup.yml

- name: Release the run lock
  import_playbook: stages/unlock.yml
  vars:
    __backup_has_quorum: >-
      {{ lookup('quorate.kubernetes.plan', 'cluster.etcd') | map('extract', hostvars) | selectattr('__restore_read', 'defined') | list | length == 0 }}
    __backup_drill: "prove that a backup can be restored: {{ 'drill' | quorate.kubernetes.call('_common/_command.py:format_playbook') }}"
    __backup_recovery: >-
      if etcd cannot regain its quorum, recover from the surviving members: run the playbook restore with -e restore_from=members. See docs/recover.md.
    __unlock_next: ["{{ __backup_drill if __backup_has_quorum else __backup_recovery }}"]
