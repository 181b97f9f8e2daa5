---
# Reads versions, health and leaders from the API, and finds what could block or break the upgrade. This includes hosts outside of `--limit`.
# Reports nodes that failed, and the downtime of each component.
#
# The work begins in playbooks/upgrade.yml, and not here. It uses the role in these steps, between those of other roles.
# A step runs only if a host needs it.
#
#   STEP                                              HOSTS  TASK FILE           MODULES
#   Read the approved plan, and delete earlier plans  once   plan_file.yml       plan_file
#   Read the cluster from the API                     once   cluster.yml         cluster_info
#   Read what can break the upgrade                   once   risks.yml           upgrade_info
#   Stop unless the plan is the approved one          once   approve_plan.yml    plan_file
#   Write the order into a file                       once   write_order.yml     copy
#   Look for a canary before nodes restart            once   check_restarts.yml  cluster_info
#   Report the nodes that failed                      once   report_failure.yml  fail
#   Look for a canary that stays cordoned             once   check_canaries.yml  cluster_info
#   Write the plan files                              once   write_plan.yml      plan_file
#
# `make docs` writes this comment from the playbook, playbooks/files/steps.yml, the task files and meta/argument_specs.yml.

- name: Refuse to run without the playbook
  ansible.builtin.fail:
    msg: >-
      The role upgrade cannot run alone, because it relies on the checks and the order of a playbook. It has changed nothing.
      Run the playbook quorate.kubernetes.upgrade, or use it with import_playbook.
  # Also with --tags, which would otherwise skip the role without a word.
  tags: [always]
