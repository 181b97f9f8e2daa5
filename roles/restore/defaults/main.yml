---
# Where the data comes from: snapshot, or members for the etcd member with the newest data. Set it for one run only.
restore_from: snapshot

# With restore_from=members, the hosts whose data may be used, even if other data is newer. Empty for all. Set it for one run only.
restore_members: []

# Snapshot to restore, a file on the control node. Relative paths start at the cluster directory. Set it for one run only.
# latest is the newest one in cluster_remote, or without backup storage the newest one on the control node.
restore_snapshot: ""

# Confirms that everything written after the snapshot is lost. Set it to the cluster name, for one run only.
restore_confirmed: ""

# SHA-256 that the snapshot must have, as the preview prints it. Empty for that of the last preview on this control node, if any. Set it for one run only.
restore_sha256: ""

# Whether to go on with a pki directory or an inventory that is older than the cluster or the snapshot. CAs, keys and tokens that were dropped return.
restore_older_keys: false

# Whether earlier kubeconfigs stay valid although no master has the current bans. Revoked ones may then work again. Set it for one run only.
restore_keep_kubeconfigs: false

# Names of encryption keys that are lost for good. The objects that they encrypt are left out. Set it for one run only.
restore_lost_keys: []

# Whether to leave out the objects that are damaged in the snapshot, and restore the rest. Set it for one run only.
restore_skip_damaged: false

# Directory with the backups of another cluster, of which this one becomes a copy. Relative paths start at the cluster directory. Set it for one run only.
restore_copy_of: ""

# pki_archive_passphrase of that cluster, and its pki_passphrase if that is another one.
restore_copy_passphrase: ""
restore_copy_pki_passphrase: ""

# Pods that start although the copy holds the workloads, such as those of your CNI. Each entry is the beginning of NAMESPACE/NAME.
restore_copy_starts: []

# Objects that the copy gets although they are not known to be harmless, by their names in the preview. A name may end with *.
restore_copy_keeps: []

# Path of the copy of the snapshot on the members. It is deleted after the restore.
restore_path: /var/lib/quorate/restore.db

# No settings: the playbooks of the collection pass these parameters to the role.
__restore_is_stopped: false  # whether the run has stopped etcd
