---
# The installed collection takes a cluster into the trial of the next minor version, back, forward to the end, and back again by a snapshot.
scenario:
  name: trial
  test_sequence:
    - dependency
    - create
    - converge
    - verify begin
    - verify
    - verify rollback
    - verify complete
    - verify last
    - verify ../shared/secrets
    - destroy
dependency:
  name: shell
  enabled: true
  command: ${MOLECULE_PROJECT_DIRECTORY}/tests/gate/install.sh package ${MOLECULE_EPHEMERAL_DIRECTORY}/collections
ansible:
  executor:
    args:
      ansible_playbook:
        - --inventory=${MOLECULE_SCENARIO_DIRECTORY}/inventory/first.yml
        - --extra-vars=cluster_version=1.36.8  # make docs: previous kubernetes
  env:
    # A file without settings, so that Ansible reads none of this machine.
    ANSIBLE_CONFIG: ${MOLECULE_SCENARIO_DIRECTORY}/../default/defaults.cfg
    ANSIBLE_CALLBACKS_ENABLED: quorate.kubernetes.count_executions
    ANSIBLE_COLLECTIONS_PATH: ${MOLECULE_EPHEMERAL_DIRECTORY}/collections
    ANSIBLE_INJECT_INVOCATION: "false"
    QUORATE_TEST_INSTALLED: "yes"
  playbooks:
    converge: ../default/site.yml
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
