---
breaking_changes:
  - >-
    site - with ``cluster_network: none``, an add-on that has left ``addons_extra`` is removed only with ``addons_remove``, unless another entry is the CNI.
  - >-
    Playbooks - a run is refused if ``-i`` names a directory from which Ansible reads snapshots as inventory.
    Name the inventory file, or set ``ignore_patterns`` in ``ansible.cfg``.
