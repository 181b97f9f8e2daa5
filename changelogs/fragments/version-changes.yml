---
breaking_changes:
  - >-
    site, remove, rotate_ca, rotate_keys, rotate_all, adopt_finish - they refuse to change the version of any package on a running host
    or a node of a pool, also a patch version. Run ``upgrade`` first, with the command that the error prints.
    In a pipeline that sets a new version and runs ``site``, run ``upgrade`` instead. ``upgrade_drain=false`` leaves out the drains.
  - The variable ``upgrade_minor`` is removed, because it let ``site`` change a minor version. Delete it, and run ``upgrade``.
bugfixes:
  - maintenance - a host that comes back keeps its runc and its CNI plugins, like its other versions.
  - remove - a dead master or etcd node can be removed during a patch upgrade.
