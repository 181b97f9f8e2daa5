---
# What a new user does, without an ansible.cfg: install the collection, build a cluster, change a flag, upgrade, rotate the CAs and reboot.
# The tests type all commands. QUORATE_TEST_INSTALL says where the collection comes from: package or git.
scenario:
  name: journey
  test_sequence:
    - dependency
    - create
    - verify
    - verify ../shared/secrets
    - destroy
dependency:
  name: shell
  enabled: true
  command: ${MOLECULE_PROJECT_DIRECTORY}/tests/gate/install.sh ${QUORATE_TEST_INSTALL:-package} ${MOLECULE_EPHEMERAL_DIRECTORY}/collections
verifier:
  additional_files_or_dirs: []
  # Each test needs the cluster that the one before it has left.
  options:
    exitfirst: true
  env:
    ANSIBLE_CONFIG: ""
    ANSIBLE_CALLBACKS_ENABLED: quorate.kubernetes.count_executions
    ANSIBLE_COLLECTIONS_PATH: ${MOLECULE_EPHEMERAL_DIRECTORY}/collections
    ANSIBLE_INJECT_INVOCATION: "false"
    QUORATE_TEST_INSTALLED: "yes"
