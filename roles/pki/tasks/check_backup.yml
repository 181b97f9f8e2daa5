---
- name: Check that the saved keys decrypt the snapshot
  quorate.kubernetes.step:
    run: _operations/_backup/_backup_check_step.py
    snapshot: "{{ __pki_snapshot or omit }}"
    archive: "{{ __pki_archived.path | default(omit) }}"
    external_keys: "{{ pki_archive_external_keys | quorate.kubernetes.as_list }}"
    own_encryption: >-
      {{ 'encryption-provider-config' in hostvars[cluster_topology.masters[0]].masters_api_server_flags | default({})
      | quorate.kubernetes.as_declared('masters_api_server_flags') }}
    passphrase: "{{ pki_archive_passphrase }}"
    pki_directory: "{{ pki_directory }}"
    pki_passphrase: "{{ pki_passphrase }}"
    settings: "{{ cluster_remote_settings | default({}) | quorate.kubernetes.as_mapping }}"
  register: __pki_backup
