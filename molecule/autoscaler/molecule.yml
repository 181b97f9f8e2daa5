---
# The cluster autoscaler and Hetzner's cloud controller manager, with the blocks of docs/pools.md. The tests build the cluster.
scenario:
  name: autoscaler
  test_sequence:
    - create
    - verify
    - verify ../shared/secrets
    - destroy
verifier:
  additional_files_or_dirs: []
  env:
    QUORATE_TEST_INVENTORY: ${MOLECULE_EPHEMERAL_DIRECTORY}/cluster/inventory
