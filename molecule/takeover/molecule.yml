---
# Each released version builds a cluster and a backup. The code of this checkout takes them over, restores the backup and reports the status.
# From the third release on, this includes the lock, the history and the remote. It needs the history of the repository.
scenario:
  name: takeover
  test_sequence:
    - create
    - verify releases
    - converge
    - verify
    - verify ../shared/secrets
    - destroy
verifier:
  # The shared tests expect a cluster that no test has changed.
  additional_files_or_dirs: []
