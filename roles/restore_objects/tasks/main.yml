---
# Creates the objects of a snapshot that a running cluster lacks. The playbook `restore_objects` uses it.
# `restore_snapshot` names the snapshot. By default it is the latest one.
#
# The work begins in playbooks/restore_objects.yml, and not here. It uses the role in these steps, between those of other roles.
# A step runs only if a host needs it.
#
#   STEP                             HOSTS  TASK FILE  MODULES
#   Restore objects from a snapshot  once   run.yml    etcd_snapshot, snapshot_objects, restored_objects
#
# `make docs` writes this comment from the playbook, playbooks/files/steps.yml, the task files and meta/argument_specs.yml.

- name: Refuse to run without the playbook
  ansible.builtin.fail:
    msg: >-
      The role restore_objects cannot run alone, because it relies on the checks and the order of a playbook. It has changed nothing.
      Run the playbook quorate.kubernetes.restore_objects, or use it with import_playbook.
  # Also with --tags, which would otherwise skip the role without a word.
  tags: [always]
