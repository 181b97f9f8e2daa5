---
- name: Check that the control node has the snapshot
  ansible.builtin.assert:
    that: etcd_snapshot_destination | length > 0
    fail_msg: The snapshot was not sent to cluster_remote, because etcd_snapshot_destination is empty. Remove this variable, and run again.
    quiet: true

- name: Send the snapshot to the remote, and verify it there
  quorate.kubernetes.remote_snapshot:
    path: "{{ __etcd_saved.fetched.path | default(__etcd_saved.path) }}"
    remote: "{{ cluster_topology.remote.path }}"
    settings: "{{ cluster_remote_settings | default({}) | quorate.kubernetes.as_mapping }}"
    keep: "{{ cluster_remote_keep | default(30) }}"
