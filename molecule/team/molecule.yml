---
# Two operators take turns. They share a Git repository and a passphrase, and set nothing else.
scenario:
  name: team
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
    QUORATE_TEST_INVENTORY: ${MOLECULE_EPHEMERAL_DIRECTORY}/team/anna/inventory
    QUORATE_TEST_VERSION: 1.36.8  # make docs: previous kubernetes
