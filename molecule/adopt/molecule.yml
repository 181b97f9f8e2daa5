---
# A cluster of the real kubeadm is adopted, given back, adopted again, and then operated like any other.
# At the end it is recovered from one master, and runs the conformance tests that its past could break.
# The tests type all commands as users do: with the installed package, and without an ansible.cfg.
scenario:
  name: adopt
  test_sequence:
    - dependency
    - create
    - prepare
    - verify
    - verify last
    - verify ../shared/installed
    - verify ../shared/secrets
    - destroy
dependency:
  name: shell
  enabled: true
  command: ${MOLECULE_PROJECT_DIRECTORY}/tests/gate/install.sh package ${MOLECULE_EPHEMERAL_DIRECTORY}/collections
verifier:
  additional_files_or_dirs: []
  options:
    # Each test needs the cluster that the one before it has left.
    exitfirst: true
    durations: "0"
  env:
    ANSIBLE_CONFIG: ""
    ANSIBLE_CALLBACKS_ENABLED: quorate.kubernetes.count_executions
    ANSIBLE_COLLECTIONS_PATH: ${MOLECULE_EPHEMERAL_DIRECTORY}/collections
    ANSIBLE_INJECT_INVOCATION: "false"
    QUORATE_TEST_INSTALLED: "yes"
    QUORATE_TEST_INVENTORY: ${MOLECULE_EPHEMERAL_DIRECTORY}/adopted
