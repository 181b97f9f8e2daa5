---
# Before anything can fail. So a drill that is killed does not leave the pass of an earlier one as the last word.
- name: Record that a drill has begun
  quorate.kubernetes.step:
    run: _state/_records/_cluster_records_step.py
    drill: begun
  # Another snapshot says nothing about the latest one.
  when: drill_snapshot == 'latest'

- name: Find the healthy members and their leader
  quorate.kubernetes.etcd_info:
    endpoints: "{{ cluster_topology.etcd_urls.values() | list }}"
    # A drill needs no quorum.
    required: false
  register: __drill_etcd

- name: Check the snapshot as a restore does, and restore it into a throwaway etcd
  quorate.kubernetes.step:
    run: _operations/_drill/_drill_step.py
    api_server_flags: "{{ hostvars[__drill_master].masters_api_server_flags | default({}) | quorate.kubernetes.as_declared('masters_api_server_flags') }}"
    archive_directory: "{{ pki_archive_directory | default(cluster_topology.directory ~ '/snapshots') }}"
    archive_passphrase: "{{ pki_archive_passphrase | default(pki_passphrase) | default('') }}"
    controller_manager_flags: >-
      {{ hostvars[__drill_master].masters_controller_manager_flags | default({}) | quorate.kubernetes.as_declared('masters_controller_manager_flags') }}
    encrypted_resources: "{{ __drill_resources if __drill_encrypts | bool else [] }}"
    etcd: {timeout: "{{ drill_timeout }}"}
    member_settings: "{{ cluster_remote_member_settings | default({}) | quorate.kubernetes.as_mapping }}"
    pki_directory: "{{ pki_directory | default(cluster_topology.directory ~ '/pki') }}"
    pki_passphrase: "{{ pki_passphrase | default('') }}"
    remote_settings: "{{ cluster_remote_settings | default({}) | quorate.kubernetes.as_mapping }}"
    snapshot: "{{ drill_snapshot }}"
    snapshot_directory: "{{ etcd_snapshot_destination | default(cluster_topology.directory ~ '/snapshots') }}"
  # A slow disk of the leader would slow down every write.
  delegate_to: "{{ __drill_host }}"
  register: __drill_result

- name: Record that the drill has passed
  quorate.kubernetes.step:
    run: _state/_records/_cluster_records_step.py
    drill: passed
    drill_snapshot: "{{ __drill_result.snapshot }}"
  when: drill_snapshot == 'latest'
