---
breaking_changes:
  - >-
    Adoption - ``adopt_finish`` encrypts the Secrets and ends with a backup, so it needs the passphrase of the archive.
    Earlier surveys wrote the line ``masters_encryption: false`` into the inventory, and it still keeps the Secrets in plain text.
    Delete that line and run ``adopt_finish``, also if the adoption is finished already. To keep plain text after a new survey, set the variable yourself.
  - >-
    Snapshots - a member deletes its oldest snapshots, or saves none, if they would take its disk below the eviction thresholds of kubelet
    or leave etcd too little room.
    If ``status`` warns of that, or ``backup`` fails, free disk space or set ``etcd_snapshot_directory`` to another disk.
  - >-
    Binaries - a run that installs a file deletes all but one of the former versions in ``/opt/quorate``, unless a process or a unit uses them.
    If your own scripts name such a version, let them use the links in ``/usr/local/bin``.
  - >-
    Snapshots - the members of every cluster save a daily snapshot from the next ``site`` on, also in clusters that were built without this default.
    To turn that off, set ``etcd_snapshot_schedule`` to ``none``.
  - >-
    Sandbox - every cluster gets the strict sandbox with the next ``site``, which restarts the units in its usual order and updates the nodes of pools.
    First put a ``+`` before each command in your drop-ins that needs all rights. To keep the former sandbox, set ``cluster_unit_sandbox`` to ``basic``.
    The units of a cluster that commit 4416c80f or an earlier one has built then still restart once.
  - >-
    API servers - in every cluster with stacked etcd, they prefer the member on their own host after the next ``site``. That needs the TCP ports 7379 and 7382
    on the loopback address of masters. To keep using all members in turn, set ``cluster_etcd_preference`` to ``none``.
  - >-
    Events - every cluster with more than 200 nodes gets a separate etcd for Events with the next ``site``.
    First open the TCP ports 2382 and 2383, like 2379 and 2380.
    To keep one etcd, set ``cluster_events_store`` to ``shared``.
