---
security_fixes:
  - Snapshots in the backup storage are encrypted and authenticated, with keys in ``pki/encryption/snapshots.txt``.
    Before, the key of the bucket could read all objects except Secrets, and plant the snapshot that ``restore`` takes as ``latest``.
  - An SFTP server with an unknown host key is refused as backup storage.
breaking_changes:
  - New snapshots in the backup storage are named ``TIME.db.TAG.bin``, and ``restore_snapshot`` still takes ``snapshots/TIME.db``.
    Update the collection on all control nodes, run ``site`` if members upload, and then run ``backup``.
    From then on a plain snapshot is never ``latest``, and needs its name and ``restore_sha256``. Plain ones expire as before.
    A script that reads snapshots from the storage needs the commands of "Decrypt a snapshot without this collection" in ``docs/backup.md``.
  - Without ``known_hosts_file``, the host keys of an SFTP backup storage must be in ``~/.ssh/known_hosts`` on the control node,
    and in ``/root/.ssh/known_hosts`` on members that upload. Add them before you update.
  - rclone no longer gets the variables ``RCLONE_CRYPT_*`` of your shell. For a remote of that type, set ``RCLONE_CONFIG_NAME_*``.
bugfixes:
  - Uploads to an S3 bucket with versioning work with the documented rights. The rclone of Debian 12 needed ``s3:GetObjectVersion``.
  - Members list their uploads with rclone 1.72 and later, also if the server refuses to say whether a file exists.
  - The manual has a lifecycle rule for noncurrent versions. Add it to your bucket, which otherwise keeps each deleted file.
