---
security_fixes:
  - >-
    restore - a copy of a cluster is isolated by default, and its masters get the rules before their API servers start.
breaking_changes:
  - >-
    restore - ``restore_copy_of`` isolates the copy, or refuses an inventory or a kernel that cannot be isolated.
    A copy that exists stays as it is until you replace it. To go on without isolation, first set ``cluster_isolation`` to ``none``.
