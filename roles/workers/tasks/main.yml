---
# Starts and restarts all components of a node, also on masters. It defines the units `kubelet` and `kube-proxy`.
# The roles node, container_runtime, load_balancer, flannel, monitoring and log_shipper define the other components.
# The module `components` writes their units and files. Masters restart one at a time, and then the workers in batches.
# Needs the facts `cluster_topology` and `host_observation`, and the certificates of the role pki.
#
# The work begins in playbooks/site.yml, and not here. It uses the role in these steps, between those of other roles.
# A step runs only if a host needs it.
#
#   STEP                                                         HOSTS       TASK FILE               MODULES
#   Compare the node                                             together    plan.yml                component_plan
#   Read what limits the waves                                   once        read_limits.yml         nodes_info
#   Read which applications are ready                            once        read_applications.yml   applications_info
#   Check the versions of the other API servers                  together    preflight.yml           api_servers_info
#   Start the node                                               together    start_or_leave_out.yml  components
#   Uncordon the node that an interrupted run left cordoned      together    uncordon_or_record.yml  node
#   Pull images before the first drain                           together    pull_images.yml         images
#   Drain the node                                               in batches  drain_node.yml          node
#   Drain the node between its hooks                             in batches  drain.yml               node
#   End the pods that need another container runtime or network  in batches  end_pods.yml            host_reset
#   Restart the node                                             in batches  start.yml               components
#   Uncordon the node                                            in batches  uncordon.yml            node
#   Wait for the applications that have moved                    in batches  await_moved.yml         applications_info
#   Wait until the applications are ready again                  once        await_applications.yml  applications_info
#
# `make docs` writes this comment from the playbook, playbooks/files/steps.yml, the task files and meta/argument_specs.yml.

- name: Refuse to run without the playbook
  ansible.builtin.fail:
    msg: >-
      The role workers cannot run alone, because it relies on the checks and the order of a playbook. It has changed nothing.
      Run the playbook quorate.kubernetes.site, or use it with import_playbook.
  # Also with --tags, which would otherwise skip the role without a word.
  tags: [always]
