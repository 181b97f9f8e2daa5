---
# Saves a snapshot of etcd with the keys that open it. The hosts have to be observed before.
# With __backup_if_set_up: true it has no hosts unless the archive has a passphrase. A remote needs one too.
- name: Save a backup
  hosts: "{{ __backup_members if __backup_members and (not __backup_if_set_up | default(false) or __backup_has_passphrase) else [] }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  # Any healthy member has all data, and everything else is on the control node.
  run_once: true
  vars:
    __backup_members: "{{ lookup('quorate.kubernetes.plan', 'survey.etcd') }}"
    # A play has no variables of hosts before it has hosts.
    __backup_has_passphrase: >-
      {{ pki_archive_passphrase | default(hostvars[__backup_members[0]].pki_archive_passphrase)
      | default(pki_passphrase) | default(hostvars[__backup_members[0]].pki_passphrase) | default('') | length > 0 }}
  tasks:
    - name: Save the snapshot from one member
      ansible.builtin.import_role:
        name: quorate.kubernetes.etcd
        tasks_from: snapshot

    - name: Save the CAs and keys in an encrypted archive
      ansible.builtin.import_role:
        name: quorate.kubernetes.pki
        tasks_from: archive

    - name: Send the backup to the remote
      when: cluster_topology.remote | length > 0
      block:
        # An outdated or incomplete folder must not reach the other control nodes.
        - name: Compare the CAs with the hosts
          ansible.builtin.include_role:
            name: quorate.kubernetes.pki
            tasks_from: authorities
            apply: {check_mode: true}

        - name: Send the CAs and keys, before the snapshot that needs them
          ansible.builtin.import_role:
            name: quorate.kubernetes.pki
            tasks_from: remote

        - name: Send the snapshot
          ansible.builtin.import_role:
            name: quorate.kubernetes.etcd
            tasks_from: send_snapshot

    - name: Tell status and the alerts about the backup
      quorate.kubernetes.cluster_records:
        backup: "{{ 'whole' if __pki_archived.path is defined else 'snapshot' }}"
