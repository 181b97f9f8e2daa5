---
breaking_changes:
  - >-
    upgrade - a patch version of Kubernetes drains no node, unless its container runtime changes too, or a restarted kubelet would kill one of its pods.
    The hooks ``before_drain`` and ``after_drain`` run only with a drain. To drain each node as before, or to apply a plan that an earlier version
    has approved with these drains, set ``upgrade_drain=true``.
  - >-
    site, rotate_ca and the other playbooks that restart kubelet - they drain a node first if the restart would kill one of its pods,
    such as one that no longer matches the labels of the node. To restart without that drain, set ``workers_drain=false``.
  - An empty ``upgrade_drain`` is refused. Give it a value, or leave it out.
