---
breaking_changes:
  - >-
    site, upgrade, remove, the rotations - new nodes become Ready, labels are added, and taints are removed before the first drain.
    If evicted pods must not land on such a node, make that change in a later run.
    ``upgrade_plan_file`` lists these steps with the stage ``make_room``.
  - >-
    remove - the hosts that stay stop using a leaving master before its drain. If the drain fails and the master is to stay, run ``site``.
bugfixes:
  - site, upgrade, reboot - a node that an earlier run has left cordoned is finished before another one is drained.
