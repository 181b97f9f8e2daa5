---
argument_specs:
  main:
    short_description: Cannot run alone. Use the playbook restore to restore a cluster from an etcd snapshot
    version_added: 1.0.0
    author: quorate.kubernetes contributors (@quorate)
    description:
      - Restores a cluster from an etcd snapshot. The playbook C(restore) uses its entry points in their order.
  inventory:
    short_description: No tasks. Lists the variables to set in the inventory
    description:
      - The playbooks validate them before they contact a host. This entry point has no tasks.
    options:
      restore_from:
        description:
          - Where the data comes from. Set it for one run only, as an extra variable.
          - V(snapshot) restores C(restore_snapshot). V(members) takes the newest data that an etcd member still has, including its write-ahead log.
        type: str
        choices: [snapshot, members]
        default: snapshot
      restore_members:
        description:
          - With C(restore_from=members), the hosts whose data may be used, even if another host or a backup has newer data. Empty for all.
          - A list, or names separated by commas. Set it for one run only, as an extra variable.
        type: raw
        default: []
      restore_path:
        description:
          - Path of the copy of the snapshot on the members.
          - Only root can read it, because it contains every Secret. It is deleted after the restore.
        type: path
        default: /var/lib/quorate/restore.db
      restore_snapshot:
        description:
          - Snapshot to restore, a file on the control node. Relative paths start at the cluster directory.
          - V(latest) is the newest one in C(cluster_remote), or without backup storage the newest one on the control node. The run stops if a newer one exists.
          - V(members/HOST/TIME.db) is a snapshot on the disk of that member, or its upload.
          - The playbook restore_objects reads it too, and takes V(latest) if it is empty.
        type: str
        default: ''
      restore_confirmed:
        description:
          - Confirms that everything written after the snapshot is lost. Set it to the cluster name, for one run only, as an extra variable.
        type: str
        default: ''
      restore_sha256:
        description:
          - SHA-256 that the snapshot must have, as the preview prints it. Set it for one run only, as an extra variable.
          - If it is empty, the run compares the snapshot with a preview of the last 24 hours in the same cluster directory, if there is one.
          - A plain snapshot of a backup storage that has encrypted ones needs it, also for C(restore_objects).
        type: str
        default: ''
      restore_older_keys:
        description:
          - Whether to go on with a pki directory or an inventory that is older than the cluster or the snapshot. Set it for one run only, as an extra variable.
          - CAs, keys and tokens that were dropped since then become valid again. The run lists them.
        type: bool
        default: false
      restore_keep_kubeconfigs:
        description:
          - Whether earlier kubeconfigs and the certificates of former hosts stay valid although no surviving master has the current bans.
          - Those whose bans C(expelled_hosts.txt) lacks then work again. Set it for one run only, as an extra variable.
        type: bool
        default: false
      restore_skip_damaged:
        description:
          - Whether to leave out the objects that are damaged in the snapshot, and restore the rest. Set it for one run only, as an extra variable.
          - The run names each of them.
        type: bool
        default: false
      restore_lost_keys:
        description:
          - Names of encryption keys that are lost for good, as a list or separated by commas. Set it for one run only, as an extra variable.
          - The objects that they encrypt are left out of the restored cluster.
        type: raw
        default: []
      restore_copy_of:
        description:
          - Directory with the backups of another cluster, of which this one becomes a copy with CAs and keys of its own.
          - Relative paths start at the cluster directory. Set it for one run only, as an extra variable.
        type: str
        default: ''
      restore_copy_passphrase:
        description:
          - With C(restore_copy_of), the C(pki_archive_passphrase) of the original.
        type: str
        no_log: true
        default: ''
      restore_copy_pki_passphrase:
        description:
          - With C(restore_copy_of), the C(pki_passphrase) of the original, if that is another one.
        type: str
        no_log: true
        default: ''
      restore_copy_keeps:
        description:
          - With C(restore_copy_of), the objects that the copy gets although they are not known to be harmless.
          - Each entry is a name of the preview, such as V(daemonsets/monitoring/agent), and may end with C(*). A list, or entries separated by commas.
        type: raw
        default: []
      restore_copy_starts:
        description:
          - With C(restore_copy_of), the pods that start although the copy holds the workloads, such as those of your CNI.
          - Each entry is the beginning of C(NAMESPACE/NAME), such as V(kube-system/cilium). A list, or entries separated by commas.
        type: raw
        default: []
