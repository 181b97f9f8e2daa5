---
# A cluster with stacked etcd: bootstrap, a run without changes, everyday tasks of the manual, ordinary troubles, failures of hosts, and a power cut.
# All playbooks run as they do for users: from the built package, installed outside the checkout, with the defaults of Ansible.
scenario:
  name: default
  test_sequence:
    - dependency
    - create
    - verify ../shared/fresh
    - converge
    - idempotence
    - verify
    - verify pages
    - verify troubles
    - verify failures
    - verify outage
    - verify last
    - verify ../shared/installed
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
        - --inventory=${MOLECULE_SCENARIO_DIRECTORY}/inventory/hosts.yml
  env: &environment
    # A file without settings, so that Ansible reads none of this machine.
    ANSIBLE_CONFIG: ${MOLECULE_SCENARIO_DIRECTORY}/defaults.cfg
    ANSIBLE_CALLBACKS_ENABLED: quorate.kubernetes.count_executions
    ANSIBLE_COLLECTIONS_PATH: ${MOLECULE_EPHEMERAL_DIRECTORY}/collections
    ANSIBLE_INJECT_INVOCATION: "false"
    QUORATE_TEST_INSTALLED: "yes"
  playbooks:
    converge: site.yml
verifier:
  env: *environment
