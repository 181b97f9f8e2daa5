---
# Snapshot to restore, a file on the control node. Relative paths start at the folder of the inventory, or at cluster_state_directory. Set it for one run only.
# latest is the newest one in cluster_remote.
restore_snapshot: ""

# Confirms that everything written after the snapshot is lost. Set it to the name of the cluster, for one run only.
restore_confirmed: ""

# Path of the copy of the snapshot on the members. It is deleted after the restore.
restore_path: /var/lib/quorate/restore.db
