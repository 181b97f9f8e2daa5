---
# The tasks of the manual, with the blocks of its pages: with the installed package, and without an ansible.cfg.
scenario:
  name: manual
  test_sequence:
    - dependency
    - create
    - verify terraform
    - verify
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
    durations: "0"
  env:
    ANSIBLE_CONFIG: ""
    ANSIBLE_CALLBACKS_ENABLED: quorate.kubernetes.count_executions
    ANSIBLE_COLLECTIONS_PATH: ${MOLECULE_EPHEMERAL_DIRECTORY}/collections
    ANSIBLE_INJECT_INVOCATION: "false"
    QUORATE_TEST_INSTALLED: "yes"
    QUORATE_TEST_INVENTORY: ${MOLECULE_EPHEMERAL_DIRECTORY}/cluster/inventory
