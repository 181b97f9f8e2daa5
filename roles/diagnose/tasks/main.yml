---
# Writes one archive about a cluster, for a bug report or a colleague. Changes nothing. The playbook `diagnose` uses it.
#
# The work begins in playbooks/diagnose.yml, and not here. It uses the role in these steps, between those of other roles.
# A step runs only if a host needs it.
#
#   STEP                        HOSTS     TASK FILE    MODULES
#   Check the settings          once      archive.yml  diagnosis
#   Choose the unhealthy hosts  once      archive.yml  diagnosis
#   Read the unhealthy hosts    together  units.yml    units_info
#   Read the history            together  history.yml  history_info
#   Begin the preview           once      survey.yml   run_plan, authorities
#   Write the archive           once      archive.yml  diagnosis
#
# `make docs` writes this comment from the playbook, playbooks/files/steps.yml, the task files and meta/argument_specs.yml.

- name: Refuse to run without the playbook
  ansible.builtin.fail:
    msg: >-
      The role diagnose cannot run alone, because it relies on the checks and the order of a playbook. It has changed nothing.
      Run the playbook quorate.kubernetes.diagnose, or use it with import_playbook.
  # Also with --tags, which would otherwise skip the role without a word.
  tags: [always]
