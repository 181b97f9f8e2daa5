---
# Collects all that an inventory needs without Internet access. The playbooks `bundle` and `check_bundle` use it.
#
# The work begins in playbooks/bundle.yml, and not here. It uses the role in these steps, between those of other roles.
# A step runs only if a host needs it.
#
#   STEP                                        HOSTS     TASK FILE     MODULES
#   Prepare the bundle                          once      prepare.yml   bundle
#   Download the packages of the distributions  together  packages.yml  package_repository
#   Write the archive                           together  write.yml     bundle
#
# `make docs` writes this comment from the playbook, playbooks/files/steps.yml, the task files and meta/argument_specs.yml.

- name: Refuse to run without the playbook
  ansible.builtin.fail:
    msg: >-
      The role bundle cannot run alone, because it relies on the checks and the order of a playbook. It has changed nothing.
      Run the playbook quorate.kubernetes.bundle, or use it with import_playbook.
  # Also with --tags, which would otherwise skip the role without a word.
  tags: [always]
