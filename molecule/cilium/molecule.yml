---
# Cilium from its chart and without kube-proxy, with the blocks of docs/network.md#use-cilium.
scenario:
  name: cilium
  test_sequence:
    - create
    - verify tests
    - verify ../shared/secrets
    - destroy
verifier:
  env:
    QUORATE_TEST_INVENTORY: ${MOLECULE_EPHEMERAL_DIRECTORY}/cluster/inventory
