---
breaking_changes:
  - >-
    Snapshots - the members of every cluster save a daily snapshot from the next ``site`` on, also in clusters that were built without this default.
    To turn that off, set ``etcd_snapshot_schedule`` to ``none``.
  - >-
    Sandbox - every cluster gets the strict sandbox with the next ``site``, which restarts the units in its usual order and updates the nodes of pools.
    First put a ``+`` before each command in your drop-ins that needs all rights. To keep the former units, set ``cluster_unit_sandbox`` to ``basic``.
  - >-
    API servers - in every cluster with stacked etcd, they prefer the member on their own host after the next ``site``. That needs the TCP ports 7379 and 7382
    on the loopback address of masters. To keep using all members in turn, set ``cluster_etcd_preference`` to ``none``.
  - >-
    Events - every cluster with more than 200 nodes gets a separate etcd for Events with the next ``site``. First open the TCP ports 2382 and 2383, like 2379 and 2380.
    To keep one etcd, set ``cluster_events_store`` to ``shared``.
