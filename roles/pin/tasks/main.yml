---
# Writes the checksums of upstream releases into the checksum file, and verifies their signatures. The playbook `pin` uses it.
#
# The work begins in playbooks/pin.yml, and not here. It uses the role in these steps, between those of other roles.
# A step runs only if a host needs it.
#
#   STEP          HOSTS  TASK FILE  MODULES
#   Pin releases  once   write.yml  pin
#
# `make docs` writes this comment from the playbook, playbooks/files/steps.yml, the task files and meta/argument_specs.yml.

- name: Refuse to run without the playbook
  ansible.builtin.fail:
    msg: >-
      The role pin cannot run alone, because it relies on the checks and the order of a playbook. It has changed nothing.
      Run the playbook quorate.kubernetes.pin, or use it with import_playbook.
  # Also with --tags, which would otherwise skip the role without a word.
  tags: [always]
