---
# What a new user does, without an ansible.cfg: install the collection from a Git URL, build a cluster, upgrade, rotate the CAs and reboot.
# Then its virtual address and its etcd for Events meet failures. Finally masters leave.
# The step converge builds the cluster only if a later file runs alone.
scenario:
  name: journey
  test_sequence:
    - dependency
    - create
    - verify build
    - converge
    - verify
    - verify events
    - verify last
    - verify ../shared/secrets
    - destroy
dependency:
  name: shell
  enabled: true
  command: ${MOLECULE_PROJECT_DIRECTORY}/tests/gate/install.sh git ${MOLECULE_EPHEMERAL_DIRECTORY}/collections
ansible:
  executor:
    args:
      ansible_playbook:
        - --inventory=${MOLECULE_SCENARIO_DIRECTORY}/inventory/hosts.yml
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
