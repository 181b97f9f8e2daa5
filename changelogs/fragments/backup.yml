---
breaking_changes:
  - backup - fails without a passphrase, after it has saved the snapshot. So a timer keeps saving snapshots, and reports a failure.
    Set ``pki_archive_passphrase``.
  - backup - fails if a restore needs a key that the archive cannot have, of your own encryption configuration, a KMS or an external signer.
    Keep these keys safe, and list the names from the message in ``pki_archive_external_keys``.
  - backup - fails if ``etcd_snapshot_destination`` is empty, because the snapshot then stays on an etcd member. Remove the empty value.
  - schedule_backup - installs no timer whose backups would fail for one of these reasons.
  - All playbooks - fail if the inventory has no hosts and ``--limit`` is given, as with a wrong path after ``-i``. They ended with 0. Correct the path.
  - site - refuses to build an empty cluster if the records or backups belong to one that the hosts no longer have, and ``status`` names ``restore``.
    Add ``-e cluster_start_empty=true`` where you rebuild on new hosts on purpose, also with ``cluster_lost_hosts``.
    It is not needed after a ``reset`` of all hosts with this version, from the same cluster directory.
minor_changes:
  - Backups of a former cluster no longer expire for those of a new one. Delete them yourself.
  - backup - the key archive also has the cluster records, such as the versions and the bans. The first run after you have unpacked it takes them in.
