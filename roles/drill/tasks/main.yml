---
# Restores a snapshot into a throwaway etcd, and decrypts all Secrets with the keys of the backup. The playbooks `drill` and `schedule_drill` use it.
#
# The work begins in playbooks/drill.yml, and not here. It uses the role in these steps, between those of other roles.
# A step runs only if a host needs it.
#
#   STEP              HOSTS  TASK FILE   MODULES
#   Test a backup     once   run.yml     cluster_records, etcd_info, drill
#   Report the drill  once   report.yml  debug
#
# `make docs` writes this comment from the playbook, playbooks/files/steps.yml, the task files and meta/argument_specs.yml.

- name: Refuse to run without the playbook
  ansible.builtin.fail:
    msg: >-
      The role drill cannot run alone, because it relies on the checks and the order of a playbook. It has changed nothing.
      Run the playbook quorate.kubernetes.drill, or use it with import_playbook.
  # Also with --tags, which would otherwise skip the role without a word.
  tags: [always]
