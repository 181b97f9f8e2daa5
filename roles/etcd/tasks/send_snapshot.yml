---
- name: Send the snapshot to the backup storage, and verify it there
  quorate.kubernetes.step:
    run: _state/_remote/_remote_snapshot_step.py
    path: "{{ __etcd_saved.fetched.path | default(__etcd_saved.path) }}"
    pki_directory: "{{ __etcd_pki_directory }}"
    pki_passphrase: "{{ pki_passphrase | default('') }}"
    remote: "{{ cluster_topology.remote.path }}"
    settings: "{{ cluster_remote_settings | default({}) | quorate.kubernetes.as_mapping }}"
    keep: "{{ cluster_remote_keep | default(30) }}"
