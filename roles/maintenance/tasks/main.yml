---
# Records which hosts are out for maintenance. The checks, the drain and the waits are those of the playbook reboot.
#
# The work begins in playbooks/maintenance.yml, and not here. It uses the role in these steps, between those of other roles.
# A step runs only if a host needs it.
#
#   STEP                          HOSTS     TASK FILE          MODULES
#   Check which host is named     once      check_command.yml  assert
#   Record that the host is out   together  record_out.yml     node, maintenance_record, summary
#   Record that the host is back  together  record_back.yml    maintenance_record, summary
#
# `make docs` writes this comment from the playbook, playbooks/files/steps.yml, the task files and meta/argument_specs.yml.

- name: Refuse to run without the playbook
  ansible.builtin.fail:
    msg: >-
      The role maintenance cannot run alone, because it relies on the checks and the order of a playbook. It has changed nothing.
      Run the playbook quorate.kubernetes.maintenance, or use it with import_playbook.
  # Also with --tags, which would otherwise skip the role without a word.
  tags: [always]
