---
# A cluster below the root CA of a company, with keys in Vault. Its registry and its mirror have a private CA too.
scenario:
  name: company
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
    QUORATE_TEST_INVENTORY: ${MOLECULE_EPHEMERAL_DIRECTORY}/company/team/inventory
