---
# Two control nodes work on one cluster. Each is a copy of the inventory.
scenario:
  name: team
  test_sequence:
    - create
    - converge
    - verify
    - verify ../shared/secrets
    - destroy
verifier:
  # The shared tests expect a cluster that no test has changed.
  additional_files_or_dirs: []
