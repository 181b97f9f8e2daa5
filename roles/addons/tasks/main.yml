---
# Applies RBAC rules, CoreDNS, optional add-ons and your own objects, and waits until the add-ons are ready. It needs no kubectl.
# It runs on one master, after the nodes are ready.
#
# The work begins in playbooks/site.yml, and not here. It uses the role in these steps, between those of other roles.
# A step runs only if a host needs it.
#
#   STEP                                                                HOSTS  TASK FILE                    MODULES
#   Inspect the add-ons                                                 once   inspect.yml                  addons
#   Fetch and check the add-ons                                         once   fetch.yml                    addons
#   Apply the access rules                                              once   access.yml                   manifests
#   Make room for pods                                                  once   make_room.yml                node, manifests
#   Label the nodes                                                     once   nodes.yml                    node
#   Start the CNI of the inventory                                      once   network.yml                  manifests
#   Start the cloud controller manager                                  once   cloud_controller.yml         manifests
#   Hand the nodes over to the cloud controller manager                 once   cloud_nodes.yml              node
#   Wait for the manifests of the CNI                                   once   await_network_manifests.yml  node
#   Apply the add-ons                                                   once   apply.yml                    addons
#   Wait for the cloud controller manager                               once   await_cloud_controller.yml   manifests
#   Hand the nodes with their CNI over to the cloud controller manager  once   cloud_nodes.yml              node
#   Wait for the CNI of the inventory                                   once   await_network.yml            node
#
# `make docs` writes this comment from the playbook, playbooks/files/steps.yml, the task files and meta/argument_specs.yml.

- name: Refuse to run without the playbook
  ansible.builtin.fail:
    msg: >-
      The role addons cannot run alone, because it relies on the checks and the order of a playbook. It has changed nothing.
      Run the playbook quorate.kubernetes.site, or use it with import_playbook.
  # Also with --tags, which would otherwise skip the role without a word.
  tags: [always]
