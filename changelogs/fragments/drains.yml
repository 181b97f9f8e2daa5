---
breaking_changes:
  - >-
    Drains - a run stops before the last ready pod of an application whose replacement could start, but does not become ready. Before, it evicted
    that pod after 150 s. ``remove`` also stops if no other node takes the pod. To go on, run the command that the error prints.
    For an application whose standby pods are never ready, add its ``NAMESPACE/NAME`` to ``cluster_accept_downtime``.
  - >-
    Drains - a run fails if an application has fewer ready pods than before. It checks that after each batch, and at its end, also when a maintenance ends.
    Before, it only named the application.
    For the former exit code, set ``cluster_accept_downtime`` to ``*/*``, which also turns the protection of pods off.
  - >-
    Drains - the new pod of a Deployment with one replica starts before the old one is evicted, as in a rolling update. This is also the default of the
    module ``node``. Give a Deployment that must never have two pods the strategy ``Recreate``, or set ``workers_drain_surge`` to ``false``.
    With ``workers_drain_last_replica``, ``stop`` now protects such pods too, and ``evict`` starts no second pod.
