---
# Tests the pod network, Services, DNS, logs, exec, a rolling update and the scheduler, and removes its pods. The playbook `smoke_test` uses it.
#
# The work begins in playbooks/smoke_test.yml, and not here. It uses the role in these steps, between those of other roles.
# A step runs only if a host needs it.
#
#   STEP                  HOSTS  TASK FILE    MODULES
#   Test the cluster      once   run.yml      smoke_test
#   Decide the exit code  once   verdict.yml  assert
#
# `make docs` writes this comment from the playbook, playbooks/files/steps.yml, the task files and meta/argument_specs.yml.

- name: Refuse to run without the playbook
  ansible.builtin.fail:
    msg: >-
      The role smoke_test cannot run alone, because it relies on the checks and the order of a playbook. It has changed nothing.
      Run the playbook quorate.kubernetes.smoke_test, or use it with import_playbook.
  # Also with --tags, which would otherwise skip the role without a word.
  tags: [always]
