---
# Defines the unit `flanneld` of each node, and the CNI configuration. The role workers applies them, with the module `components`.
# Needs the facts `cluster_topology` and `host_observation`, and the certificates of the role pki.
#
# The work begins in playbooks/site.yml, and not here. It uses the role in these steps, between those of other roles.
# A step runs only if a host needs it.
#
#   STEP                                         HOSTS       TASK FILE                             MODULES
#   Compare the node                             together    workers/tasks/plan.yml                component_plan
#   Store the pod network in etcd                once        network.yml                           etcd_access, flannel_network
#   Create the users of the pod network in etcd  once        network.yml                           etcd_access, flannel_network
#   Start the node                               together    workers/tasks/start_or_leave_out.yml  components
#   Restart the node                             in batches  workers/tasks/start.yml               components
#
# `make docs` writes this comment from the playbook, playbooks/files/steps.yml, the task files and meta/argument_specs.yml.

- name: Refuse to run without the playbook
  ansible.builtin.fail:
    msg: >-
      The role flannel cannot run alone, because it relies on the checks and the order of a playbook. It has changed nothing.
      Run the playbook quorate.kubernetes.site, or use it with import_playbook.
  # Also with --tags, which would otherwise skip the role without a word.
  tags: [always]
