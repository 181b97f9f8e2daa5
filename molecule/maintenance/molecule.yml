---
# One master and one worker with a local volume get OS updates, are switched off, and go from Debian 12 to 13.
scenario:
  name: maintenance
  test_sequence:
    - create
    - converge
    - verify
    - verify last
    - verify ../shared/secrets
    - destroy
verifier:
  additional_files_or_dirs: []
