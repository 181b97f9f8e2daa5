---
# Velero and PostgreSQL, with the blocks of docs/volumes.md. The tests build the cluster, and give up its hosts one by one.
scenario:
  name: volumes
  test_sequence:
    - create
    - verify
    - verify ../shared/secrets
    - destroy
verifier:
  additional_files_or_dirs: []
  env:
    QUORATE_TEST_INVENTORY: ${MOLECULE_EPHEMERAL_DIRECTORY}/cluster/inventory
