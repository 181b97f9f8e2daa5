---
argument_specs:
  main:
    short_description: Cannot run alone. Use the playbook site to run the etcd member of a host
    version_added: 1.0.0
    author: quorate.kubernetes contributors (@quorate)
    description:
      - Runs etcd as the unit C(etcd), with TLS on every listener and client certificates everywhere.
      - The module C(components) starts and restarts the unit. C(etcd_member) changes the member list, and C(etcd_quorum) says whether a member may stop.
      - Needs the facts C(cluster_topology) and C(host_observation), and the certificates of the role pki.
  inventory:
    short_description: No tasks. Lists the variables to set in the inventory
    description:
      - The playbooks validate them before they contact a host. This entry point has no tasks.
    options:
      etcd_data_directory:
        description:
          - Data directory.
          - To change it, move the data of one member after the other, as docs/etcd.md#move-the-etcd-data-to-another-disk describes.
        type: path
        default: /var/lib/etcd
      etcd_log_directory:
        description:
          - Directory of the write-ahead log, for example the mount point of a faster disk. Only etcd may use it. By default the log is with the data.
          - To change it, move the log of one member after the other, as docs/etcd.md#move-the-write-ahead-log describes.
        type: str
        default: ''
      etcd_quota_bytes:
        description:
          - Maximum size of the database, in bytes. etcd recommends at most 8 GiB.
          - You can raise it while the database is full. The playbook maintain_etcd then disarms the alarm.
          - By default 2 GiB, and more in large clusters. See docs/reference/sizes.md.
        type: int
      etcd_flags:
        description:
          - etcd flags by name. They are merged over those of the collection.
          - Set one to null to remove it.
        type: dict
        default: {}
      etcd_unit_template:
        description:
          - Template of the unit. It is a file name in C(templates) of the role, or a path of your own.
        type: str
        default: etcd.service.j2
      etcd_events_directory:
        description:
          - Data directory of the etcd for Events. See C(cluster_events_store).
        type: path
        default: /var/lib/etcd-events
      etcd_events_unit_template:
        description:
          - Template of the unit of the etcd for Events. It is a file name in C(templates) of the role, or a path of your own.
        type: str
        default: etcd-events.service.j2
      etcd_ready_timeout:
        description:
          - Seconds to wait for a member to become ready.
        type: int
        default: 90
      etcd_accept_downtime:
        description:
          - Whether a cluster of one or two members may be down while a member restarts.
          - By default true only for a single member, which cannot restart without downtime.
          - It has no effect while etcd has more members than the inventory.
        type: bool
      etcd_snapshot_directory:
        description:
          - Directory of the snapshots on a member.
        type: path
        default: /var/lib/quorate/snapshots
      etcd_snapshot_keep:
        description:
          - Number of snapshots to keep there. V(0) keeps all.
        type: int
        default: 7
      etcd_flannel:
        description:
          - Whether flannel stores its network in etcd. By default C(flannel_store) decides.
        type: bool
      etcd_snapshot_schedule:
        description:
          - When each member saves a snapshot, as C(OnCalendar) of systemd, such as V(daily) or V(*-*-* 02:00). Empty for never.
          - V(none) turns it off. An empty value from an expression or from C(-e) is refused.
        type: str
        default: daily
      etcd_snapshot_randomized_delay:
        description:
          - Maximum random delay of O(etcd_snapshot_schedule), in seconds. The delay of a member never changes.
          - It keeps the members from reading their databases at the same time.
        type: int
        default: 3600
      etcd_snapshot_unit_template:
        description:
          - Template of the service that saves a snapshot for the timer. It is a file name in C(templates) of the role, or a path of your own.
        type: str
        default: etcd-snapshot.service.j2
      etcd_snapshot_timer_template:
        description:
          - Template of the timer that starts this service.
        type: str
        default: etcd-snapshot.timer.j2
      etcd_upload_unit_template:
        description:
          - Template of the service that uploads snapshots with C(cluster_remote_member_settings).
        type: str
        default: etcd-upload.service.j2
      etcd_upload_timer_template:
        description:
          - Template of the timer that starts the upload.
        type: str
        default: etcd-upload.timer.j2
      etcd_snapshot_destination:
        description:
          - Directory on the control node to which snapshots are copied. They contain every Secret of the cluster.
          - Empty for no copy. By default C(snapshots) in the cluster directory.
          - V(none) turns it off. An empty value from an expression or from C(-e) is refused.
        type: path
      etcd_snapshot_destination_keep:
        description:
          - Number of snapshots to keep there. V(0) keeps all.
        type: int
        default: 30
      etcd_corrupt_member:
        description:
          - Name of a member with the alarm CORRUPT. The playbook maintain_etcd removes it and backs up its data. Set it for one run only.
          - A member that does not start because its data is damaged also joins again. Separate several of these by commas.
        type: str
        default: ''
      etcd_compact:
        description:
          - When the playbook maintain_etcd compacts. V(needed) means if the database is full. API servers compact every five minutes anyway.
        type: str
        choices:
          - needed
          - always
          - never
        default: needed
      etcd_defragment:
        description:
          - When the playbook maintain_etcd defragments. V(needed) means if the database is full or has reached O(etcd_defragment_threshold).
        type: str
        choices:
          - needed
          - always
          - never
        default: needed
      etcd_defragment_threshold:
        description:
          - Percentage of free space in its database at which a member is defragmented.
        type: int
        default: 45
      etcd_defragment_minimum:
        description:
          - Databases below this size, in bytes, are exempt from the defragmentation threshold.
        type: int
        default: 104857600
      etcd_restore_path:
        description:
          - Path of the snapshot on the host. The playbook restore sets it.
        type: path
        required: true
