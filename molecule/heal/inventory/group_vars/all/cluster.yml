---
# Short delays, so that the tests do not have to wait long.
heal_after: 12
heal_cooldown: 20

# Each member has a snapshot timer, which does not run during the tests.
etcd_snapshot_schedule: "*-01-01 00:00"
etcd_snapshot_keep: 2

# The CA keys are encrypted, and each backup contains an archive of them. Store a real passphrase in a vault.
pki_passphrase: only a test of passphrases

# The tests list all units, so these must not depend on the kernel of the machine.
cluster_network_policy: none
