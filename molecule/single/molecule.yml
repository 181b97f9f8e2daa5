---
# One host with all roles: bootstrap, a run without changes, and a reset that restores the original state of the host.
# First an ordinary user types the installation of the README. All playbooks then run with that Ansible and that collection, without an ansible.cfg.
scenario:
  name: single
  test_sequence:
    - dependency
    - create
    - verify ../shared/fresh
    - converge
    - idempotence
    - verify
    - side_effect reset.yml
    - verify after_reset
    - verify ../shared/installed
    - verify ../shared/secrets
    - destroy
dependency:
  name: shell
  enabled: true
  command: env --chdir=${MOLECULE_PROJECT_DIRECTORY} python -m tests.manual.new_user ${MOLECULE_EPHEMERAL_DIRECTORY}/home
ansible:
  executor:
    args:
      ansible_playbook:
        - --inventory=${MOLECULE_SCENARIO_DIRECTORY}/inventory/hosts.yml
  env: &environment
    PATH: ${MOLECULE_EPHEMERAL_DIRECTORY}/home/ansible/bin:${PATH}
    # A file without settings, so that Ansible reads none of this machine.
    ANSIBLE_CONFIG: ${MOLECULE_SCENARIO_DIRECTORY}/../default/defaults.cfg
    ANSIBLE_CALLBACKS_ENABLED: quorate.kubernetes.count_executions
    ANSIBLE_COLLECTIONS_PATH: ${MOLECULE_EPHEMERAL_DIRECTORY}/home/.ansible/collections
    ANSIBLE_INJECT_INVOCATION: "false"
    QUORATE_TEST_INSTALLED: "yes"
  playbooks:
    converge: ../default/site.yml
verifier:
  env: *environment
