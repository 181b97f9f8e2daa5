---
breaking_changes:
  - >-
    site, upgrade - a setting that would be ignored, or would keep a component from starting, is refused, with its right form.
    Run ``site --check`` after the update, and correct what it names. For a build of your own with further flags,
    set ``official: false`` for its package in ``artifacts_extra``.
  - >-
    site, upgrade - a new node needs a route to the Service network, such as a default route.
    If systemd gives all units of a master or an etcd node a proxy, its ``NO_PROXY`` has to cover the networks of the cluster.
  - >-
    site - another ``root`` or ``state`` in ``container_runtime_config`` needs ``container_runtime_rebuild``,
    and so do the directories of CRI-O and Docker. ``root-dir`` of kubelet cannot change on a running node.
minor_changes:
  - >-
    site - containerd and the scheduler are not restarted with a configuration that they refuse.
bugfixes:
  - >-
    container_runtime - a mirror whose URL has ``/v2`` works.
  - >-
    renew_certificates - it fails for a host whose clock is more than an hour off from that of the control node.
    It used to install certificates that were not valid yet.
  - >-
    Drains - a PodDisruptionBudget or a kubelet that holds a pod is reported with the way out.
  - >-
    status - for hosts of another installer, it names ``adopt_survey``.
