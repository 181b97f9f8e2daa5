---
# cert-manager, Prometheus and Alertmanager, with the blocks of docs/first-application.md#get-https-certificates-with-cert-manager and docs/monitoring.md.
# Each file of tests builds the cluster if it is missing, so it can run alone.
scenario:
  name: ecosystem
  test_sequence:
    - create
    - verify
    - verify ../shared/secrets
    - destroy
verifier:
  additional_files_or_dirs: []
  env:
    QUORATE_TEST_INVENTORY: ${MOLECULE_EPHEMERAL_DIRECTORY}/cluster/inventory
