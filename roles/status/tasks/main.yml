---
# Observes all hosts, queries the API and etcd once, and reports what is broken. Changes nothing. The playbook `status` uses it.
#
# The work begins in playbooks/status.yml, and not here. It uses the role in these steps, between those of other roles.
# A step runs only if a host needs it.
#
#   STEP                                       HOSTS     TASK FILE    MODULES
#   Observe all hosts, the API and etcd        together  observe.yml  host_facts, cluster_info, etcd_info, status
#   Repeat the checks until nothing is broken  together  wait.yml     host_facts, cluster_info, etcd_info, status
#   Decide the exit code                       once      verdict.yml  assert
#
# `make docs` writes this comment from the playbook, playbooks/files/steps.yml, the task files and meta/argument_specs.yml.

- name: Refuse to run without the playbook
  ansible.builtin.fail:
    msg: >-
      The role status cannot run alone, because it relies on the checks and the order of a playbook. It has changed nothing.
      Run the playbook quorate.kubernetes.status, or use it with import_playbook.
  # Also with --tags, which would otherwise skip the role without a word.
  tags: [always]
