---
# Copied to the control node, because a snapshot on a member is lost with that member.
- name: Save a verified snapshot, and copy it to the control node
  quorate.kubernetes.etcd_snapshot:
    path: "{{ etcd_snapshot_directory }}/{{ now(utc=true, fmt='%Y%m%dT%H%M%SZ') }}.db"
    keep: "{{ etcd_snapshot_keep }}"
    data_directory: "{{ etcd_data_directory }}"
    destination: "{{ etcd_snapshot_destination }}"
    destination_keep: "{{ etcd_snapshot_destination_keep }}"
    # Used if the member of this host does not answer.
    endpoints: "{{ __etcd_other_endpoints }}"
  register: __etcd_saved
