---
breaking_changes:
  - >-
    Drains - by default, a run stops before the last ready replica of an application whose other pods cannot pull their image. Before, it evicted
    that pod, and the application was down until the registry returned. To go on, set ``workers_drain_last_replica`` to ``evict``.
