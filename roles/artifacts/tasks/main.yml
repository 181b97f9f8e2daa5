---
# Installs the files that a host needs for its kind and architecture. Each version has its own directory.
# Needs the facts `cluster_topology` and `host_observation`.
#
# The work begins in playbooks/site.yml, and not here. It uses the role in these steps, between those of other roles.
# A step runs only if a host needs it.
#
#   STEP                           HOSTS       TASK FILE    MODULES
#   Fetch and verify the binaries  together    fetch.yml    artifacts
#   Install the binaries           in batches  install.yml  artifacts
#
# `make docs` writes this comment from the playbook, playbooks/files/steps.yml, the task files and meta/argument_specs.yml.

- name: Refuse to run without the playbook
  ansible.builtin.fail:
    msg: >-
      The role artifacts cannot run alone, because it relies on the checks and the order of a playbook. It has changed nothing.
      Run the playbook quorate.kubernetes.site, or use it with import_playbook.
  # Also with --tags, which would otherwise skip the role without a word.
  tags: [always]
