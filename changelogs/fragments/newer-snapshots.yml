---
minor_changes:
  - restore, restore_objects - ``restore_snapshot=members/HOST/TIME.db`` also fetches a snapshot from the disk of that member.
breaking_changes:
  - >-
    restore, restore_objects - with the snapshot ``latest``, a run stops if a member or the control node has a newer snapshot than the latest backup.
    It prints a command for each. In a script, name the backup instead, as in ``restore_snapshot=snapshots/20261121T120000Z.db``.
