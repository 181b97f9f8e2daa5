---
# Short delays, so that the tests do not have to wait long.
heal_after: 12
heal_cooldown: 20
heal_every: 2

# Each member has a snapshot timer, which does not run during the tests.
etcd_snapshot_schedule: "*-01-01 00:00"
etcd_snapshot_keep: 2
etcd_snapshot_destination_keep: 1

# The CA keys are encrypted, and each backup contains an archive of them. Store real passphrases in a vault.
pki_passphrase: only a test of passphrases
pki_archive_passphrase: only a test of archives

# The tests list all units, so these must not depend on the kernel of the machine.
cluster_network_policy: none
