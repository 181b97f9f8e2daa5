---
- name: Ask the members for their newest snapshot, and fetch the one that is named
  quorate.kubernetes.etcd_snapshot:
    path: "{{ hostvars[__restore_member].etcd_snapshot_directory | default('/var/lib/quorate/snapshots', true) }}"
    state: listed
    wanted: "{{ __restore_named_snapshot }}"
  # A limit must not hide a newer snapshot.
  delegate_to: "{{ __restore_member }}"
  loop: "{{ cluster_topology.etcd if __restore_named_snapshot is match('latest$|members/') else [] }}"
  loop_control:
    loop_var: __restore_member
  vars:
    __restore_named_snapshot: "{{ restore_snapshot | default('latest', true) }}"
