---
# Two clusters of one host each share a control node. Then one becomes a copy of the other, as docs/clusters.md says.
scenario:
  name: clusters
  test_sequence:
    - create
    - verify
    - verify ../shared/secrets
    - destroy
verifier:
  additional_files_or_dirs: []
  options:
    # Each test needs the cluster that the one before it has left.
    exitfirst: true
    durations: "0"
  env:
    QUORATE_TEST_INVENTORY: ${MOLECULE_EPHEMERAL_DIRECTORY}/clusters/staging/inventory
