---
breaking_changes:
  - >-
    site - with ``cluster_network: none``, an add-on that has left ``addons_extra`` is removed only with ``addons_remove``, unless another entry is the CNI.
