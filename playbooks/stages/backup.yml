---
# Saves a snapshot of etcd with the keys that open it. The hosts have to be observed before.
# With __backup_if_set_up: true it has no hosts unless the archive has a passphrase. A remote needs one too.
- name: Save a backup
  hosts: "{{ __backup_members if __backup_members and (not __backup_if_set_up or __backup_has_passphrase) else [] }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  # Any healthy member has all data, and everything else is on the control node.
  run_once: true
  vars:
    __backup_if_set_up: false
    __backup_members: "{{ lookup('quorate.kubernetes.plan', 'survey.etcd') }}"
    __backup_has_volumes: "{{ __pki_backup.has_volumes | default(false) }}"
    # A play has no variables of hosts before it has hosts, but already the defaults of its roles.
    __backup_has_passphrase: >-
      {{ hostvars[__backup_members[0]].pki_archive_passphrase | default(hostvars[__backup_members[0]].pki_passphrase)
      | default(pki_archive_passphrase) | length > 0 }}
  tasks:
    - name: Check that the snapshot can be sent
      ansible.builtin.assert:
        that: etcd_snapshot_destination | length > 0
        fail_msg: No backup was saved, because cluster_remote needs the snapshot on the control node. Remove the empty etcd_snapshot_destination.
        quiet: true
      when: cluster_topology.remote | length > 0

    # Keys always come before the snapshot that needs them, so that an interrupted run leaves no snapshot without them.
    - name: Save the CAs and keys in an encrypted archive
      ansible.builtin.import_role:
        name: quorate.kubernetes.pki
        tasks_from: archive
      vars:
        __pki_confirmed_only: true

    - name: Save the snapshot from one member
      ansible.builtin.import_role:
        name: quorate.kubernetes.etcd
        tasks_from: snapshot
      when: __restore_read is undefined

    - name: Save the newest data of the members, which have no quorum
      ansible.builtin.include_role:
        name: quorate.kubernetes.etcd
        tasks_from: snapshot_survivor
      when: __restore_read is defined

    - name: Send the CAs and keys to the backup storage
      ansible.builtin.import_role:
        name: quorate.kubernetes.pki
        tasks_from: remote
      when: cluster_topology.remote | length > 0

    - name: Check the backup
      ansible.builtin.import_role:
        name: quorate.kubernetes.pki
        tasks_from: check_backup
      vars:
        __pki_snapshot: "{{ __etcd_saved.fetched.path | default('') }}"

    # Only the snapshot tells which archives are those of a former cluster.
    - name: Delete old archives
      ansible.builtin.import_role:
        name: quorate.kubernetes.pki
        tasks_from: prune_archives
      vars:
        __pki_snapshot: "{{ __etcd_saved.fetched.path }}"
      when: __pki_backup.fits and not ansible_check_mode

    # The latest snapshot on the remote has to be one that restores.
    - name: Send the snapshot to the backup storage
      ansible.builtin.import_role:
        name: quorate.kubernetes.etcd
        tasks_from: send_snapshot
      when: cluster_topology.remote | length > 0 and __pki_backup.fits

    - name: Find out for the alerts when Velero has last saved each volume
      quorate.kubernetes.cluster_info:
        servers: "{{ cluster_topology.api.servers }}"
        gather: []
        symptoms: true
        probes: [volume_backups]
        pki_directory: "{{ pki_directory }}"
        pki_passphrase: "{{ pki_passphrase }}"
      # The certificate of this task has all rights, so only a master gets it.
      delegate_to: "{{ cluster_topology | quorate.kubernetes.reachable_master(lookup('quorate.kubernetes.plan', 'survey.masters')) }}"
      # The backup counts also while the API is down.
      ignore_errors: true
      ignore_unreachable: true
      when: __backup_has_volumes | bool and __restore_read is undefined
      register: __backup_volumes

    - name: Record the backup for status and the alerts
      quorate.kubernetes.step:
        run: _state/_records/_cluster_records_step.py
        backup: "{{ __pki_backup.backup }}"
        volume_probe: "{{ __backup_volumes.symptoms.volume_backups | default({}) if __backup_has_volumes | bool else {'symptoms': []} }}"

    - name: Fail if the backup lacks keys
      ansible.builtin.fail:
        msg: "{{ __pki_backup.problem }}"
      when: __pki_backup.problem | length > 0

    - name: Fail if the snapshot is only on a member
      ansible.builtin.fail:
        msg: The backup is incomplete, because its snapshot would be lost with the etcd member. Remove the empty etcd_snapshot_destination.
      when: etcd_snapshot_destination | length == 0 and not __backup_if_set_up
