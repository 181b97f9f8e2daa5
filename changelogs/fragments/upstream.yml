---
minor_changes:
  - Versions - Kubernetes 1.38 is supported, except with Docker. New clusters still get 1.37.
  - Pools - the next run updates the agents of their nodes.
  - kubelet - it gets its taints from its file, because the flag is deprecated. The next ``site`` restarts it on masters and on other nodes with taints.
breaking_changes:
  - >-
    DNS - ``status`` and ``smoke_test`` fail if pods get a search domain that has a wildcard record, because external names then resolve to it.
    Set ``workers_drop_wildcard_search`` to true, as new clusters have it. Then run ``site``, and replace the pods.
  - >-
    Settings - ``audit-log-path`` outside of ``masters_audit_directory`` is refused, because the sandbox makes it read-only. So is such a log file of etcd.
    If a drop-in of yours has made it writable, set that variable, or use a unit template of your own.
  - Settings - ``listen-client-http-urls`` in ``etcd_flags`` is refused, because runs would take the member for dead. Remove it.
bugfixes:
  - containerd - keys in the table ``io.containerd.grpc.v1.cri`` are refused only if containerd ignores them.
  - Network - ``pod-firewall`` no longer drops the tunnel of a node with ``public-ip`` in ``flannel_flags``.
  - Backups - a member uploads over SFTP if it knows one type of the host key. On the control node, rclone's option ``host_keys`` works.
  - Status - a ``leader-elect`` that an expression turns off is no longer reported as a missing leader.
  - Examples - the inventory for AWS was refused, and ``hetzner.tf`` named no provider.
