---
- name: Check the snapshot against the CAs and keys of the control node
  quorate.kubernetes.step:
    run: _operations/_backup/_restore_source_step.py
    snapshot: "{{ __restore_name }}"
    state: "{{ __restore_wanted }}"
    confirmed: "{{ restore_confirmed == cluster_topology.name }}"
    previews: "{{ restore_confirmed != cluster_topology.name and not __restore_from_members }}"
    sha256: "{{ __restore_sha256 }}"
    copy_of: "{{ restore_copy_of }}"
    copy_passphrase: "{{ restore_copy_passphrase }}"
    copy_pki_passphrase: "{{ restore_copy_pki_passphrase }}"
    copy_starts: "{{ restore_copy_starts | quorate.kubernetes.as_declared('restore_copy_starts') }}"
    copy_keeps: "{{ restore_copy_keeps | quorate.kubernetes.as_declared('restore_copy_keeps') }}"
    copy_addresses: "{{ hostvars[__restore_master].addons_load_balancer_addresses | default([]) | quorate.kubernetes.as_list }}"
    skip_damaged: "{{ restore_skip_damaged }}"
    older_keys: "{{ restore_older_keys }}"
    lost_keys: "{{ restore_lost_keys | quorate.kubernetes.as_declared('restore_lost_keys') }}"
    snapshot_directory: "{{ __restore_snapshots }}"
    archive_directory: "{{ pki_archive_directory | default(cluster_topology.directory ~ '/snapshots') }}"
    archive_passphrase: "{{ pki_archive_passphrase | default(pki_passphrase | default('')) }}"
    pki_directory: "{{ __restore_pki_directory }}"
    pki_passphrase: "{{ pki_passphrase | default('') }}"
    remote_settings: "{{ cluster_remote_settings | default({}) | quorate.kubernetes.as_mapping }}"
    encrypted_resources: "{{ __restore_resources if __restore_encrypts | bool else [] }}"
    api_server_flags: "{{ __restore_api_server_flags }}"
    controller_manager_flags: >-
      {{ hostvars[__restore_master].masters_controller_manager_flags | default({}) | quorate.kubernetes.as_declared('masters_controller_manager_flags') }}
  # All members restore the same file, with the same revision.
  run_once: true
  register: __restore_source
