---
# Publishes the pools of `cluster_pools`, updates their nodes, and writes their user data. The playbooks `site`, `upgrade` and `user_data` use it.
#
# The work begins in playbooks/site.yml, and not here. It uses the role in these steps, between those of other roles.
# A step runs only if a host needs it.
#
#   STEP                                               HOSTS  TASK FILE          MODULES
#   Read the versions in pools                         once   read_versions.yml  nodes_info
#   Check that deleted pools have no nodes             once   check_deleted.yml  nodes_info
#   Delete the pools that the inventory no longer has  once   delete.yml         nodes_info, pool_definitions, manifests
#   Make room for pods in the pools                    once   make_room.yml      manifests, pool_definitions, nodes_info, node
#   Update the pools                                   once   update.yml         manifests, pool_definitions, nodes_info, summary, node, cluster_info,
#                                                                                applications_info, run_plan, window, pool_nodes, smoke_test
#
# `make docs` writes this comment from the playbook, playbooks/files/steps.yml, the task files and meta/argument_specs.yml.

- name: Refuse to run without the playbook
  ansible.builtin.fail:
    msg: >-
      The role pools cannot run alone, because it relies on the checks and the order of a playbook. It has changed nothing.
      Run the playbook quorate.kubernetes.site, or use it with import_playbook.
  # Also with --tags, which would otherwise skip the role without a word.
  tags: [always]
