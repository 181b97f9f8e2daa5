---
breaking_changes:
  - >-
    site, upgrade, reboot and the rotations - ``workers_batch`` is ``auto`` by default. With ten workers or more, one goes first, and the others follow
    in waves of up to a fifth. So do the nodes of a pool. The hooks of a wave's hosts run at the same time.
    To change one worker at a time as before, set ``workers_batch=1``. To get the waves, delete ``workers_batch``, ``upgrade_batch`` and ``pools_batch``.
