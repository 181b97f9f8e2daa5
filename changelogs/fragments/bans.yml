---
breaking_changes:
  - >-
    remove - it bans the certificates of each node of the inventory, also of one that it resets.
    A host of the inventory can use the name again. Before a machine of a pool takes the name, lift the ban as ``docs/security.md`` says.
    To ban a host that you have removed earlier, add its line with ``removed`` to that file, and run ``site``.
  - >-
    reset - with ``--limit``, it bans the nodes too. So it connects to the masters that stay, and no other run can work on the cluster meanwhile.
security_fixes:
  - >-
    Bans - a banned client could read the names of all banned users and hosts, and the API server logged them for each of its requests.
    Now it reads ``access is revoked``. Run ``site``, which restarts nothing for this. With your own ``authorization-config`` flag,
    copy the authorizers ``expelled-hosts*`` again.
