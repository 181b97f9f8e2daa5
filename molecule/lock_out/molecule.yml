---
# An administrator leaves with a whole checkout, and the team follows docs/security.md. One master has a pool and backup storage.
scenario:
  name: lock_out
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
    QUORATE_TEST_INVENTORY: ${MOLECULE_EPHEMERAL_DIRECTORY}/lock_out/team/inventory
