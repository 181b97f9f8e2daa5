---
# Headlamp in Chromium, with the blocks of docs/addons.md#open-a-dashboard.
scenario:
  name: dashboard
  test_sequence:
    - create
    - verify
    - verify ../shared/secrets
    - destroy
verifier:
  additional_files_or_dirs: []
  env:
    QUORATE_TEST_INVENTORY: ${MOLECULE_EPHEMERAL_DIRECTORY}/cluster/inventory
