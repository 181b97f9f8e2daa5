---
# This machine writes a bundle. An empty control node builds and upgrades a cluster from it, on minimal hosts, and none of them has a route out.
# The cluster has volumes, LoadBalancer addresses, and a chart from a repository.
scenario:
  name: air_gap
  test_sequence:
    - dependency
    - create
    - verify
    - verify ../shared/secrets
    - destroy
dependency:
  name: shell
  enabled: true
  command: ${MOLECULE_PROJECT_DIRECTORY}/tests/gate/install.sh package ${MOLECULE_EPHEMERAL_DIRECTORY}/collections
verifier:
  additional_files_or_dirs: []
  # Each test needs what the one before it has left.
  options:
    exitfirst: true
  env:
    ANSIBLE_CONFIG: ""
    ANSIBLE_CALLBACKS_ENABLED: quorate.kubernetes.count_executions
    ANSIBLE_COLLECTIONS_PATH: ${MOLECULE_EPHEMERAL_DIRECTORY}/collections
    ANSIBLE_INJECT_INVOCATION: "false"
    QUORATE_TEST_INSTALLED: "yes"
    QUORATE_TEST_INVENTORY: ${MOLECULE_EPHEMERAL_DIRECTORY}/cluster/inventory
