---
# Data directory.
etcd_data_directory: /var/lib/etcd

# Directory of the write-ahead log, for example the mount point of a faster disk. By default the log is with the data.
etcd_log_directory: ""

# Maximum size of the database, in bytes. etcd recommends at most 8 GiB.
etcd_quota_bytes: "{{ cluster_topology.by_size.etcd_quota_bytes }}"

# etcd flags, merged over those of the collection. Set one to null to remove it.
etcd_flags: {}

# Template of the unit.
etcd_unit_template: etcd.service.j2

# Data directory and template of the unit of the etcd for Events. See cluster_events_store.
etcd_events_directory: /var/lib/etcd-events
etcd_events_unit_template: etcd-events.service.j2

# Seconds to wait for a member to become ready.
etcd_ready_timeout: 90

# Whether a cluster of one or two members may be down while a member restarts.
etcd_accept_downtime: "{{ cluster_topology.etcd | length == 1 }}"

# Directory of the snapshots on a member, and the number of snapshots to keep there. Snapshots contain every Secret of the cluster.
etcd_snapshot_directory: /var/lib/quorate/snapshots
etcd_snapshot_keep: 7

# Directory on the control node to which snapshots are copied (empty for none), and the number of snapshots to keep there. 0 keeps all.
etcd_snapshot_destination: "{{ cluster_topology.directory }}/snapshots"
etcd_snapshot_destination_keep: 30

# Whether flannel stores its network in etcd.
etcd_flannel: "{{ cluster_topology.flannel_store == 'etcd' }}"

# When each member saves a snapshot, as OnCalendar of systemd, such as "daily" or "*-*-* 02:00". Empty for never.
# Each member adds a fixed random delay of at most this many seconds, so that the members do not read their databases at the same time.
etcd_snapshot_schedule: daily
etcd_snapshot_randomized_delay: 3600

# Templates of the service and of the timer that save snapshots.
etcd_snapshot_unit_template: etcd-snapshot.service.j2
etcd_snapshot_timer_template: etcd-snapshot.timer.j2

# Templates of the service and of the timer that upload them. See cluster_remote_member_settings.
etcd_upload_unit_template: etcd-upload.service.j2
etcd_upload_timer_template: etcd-upload.timer.j2

# When the playbook maintain_etcd compacts and defragments: needed, always or never.
# It is needed if the database is full. Defragmenting is also needed if this percentage of a database of at least this many bytes is free.
etcd_compact: needed
etcd_defragment: needed
etcd_defragment_threshold: 45
etcd_defragment_minimum: 104857600

# Name of a member with the alarm CORRUPT, or with damaged data. maintain_etcd removes it and backs up its data. Set it for one run only.
etcd_corrupt_member: ""

# No settings: the playbooks of the collection pass these parameters to the role.
__etcd_instance: objects  # or events
__etcd_heals: false  # whether a spare joins without a record
__etcd_rejoins: false  # whether damaged data is backed up before the join
__etcd_minimum_revision: 0  # of restored data
__etcd_replaces: {}  # the clusters that restored data replaces
__etcd_retained_revisions: 1000  # by a compaction
