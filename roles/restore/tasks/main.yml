---
# Restores a cluster from an etcd snapshot. The playbook `restore` uses its entry points in their order.
#
# The work begins in playbooks/restore.yml, and not here. It uses the role in these steps, between those of other roles.
# A step runs only if a host needs it.
#
#   STEP                                                               HOSTS     TASK FILE               MODULES
#   Check whether etcd has quorum                                      together  etcd_status.yml         etcd_info
#   Read the data                                                      together  read_member.yml         etcd_data
#   Look for the snapshots of the members                              once      ask_members.yml         etcd_snapshot
#   Check before anything is changed                                   once      preflight.yml           etcd_survivors, restore_source, access_record
#   Copy the snapshot to the members                                   together  copy_snapshot.yml       restore_source, file, copy, etcd_snapshot
#   Stop the control plane                                             together  stop_control_plane.yml  components
#   Stop the member                                                    together  stop_etcd.yml           components
#   Keep the writes that etcd has accepted since its data was read     together  read_again.yml          etcd_data, restore_source, file, copy, etcd_snapshot
#   Delete the copy of the snapshot                                    together  clean_up.yml            file
#   Start the etcd for Events                                          together  start_events.yml        host_facts, etcd_bootstrap, etcd_snapshot, components,
#                                                                                                        etcd_quorum
#   Keep pods off the hosts that are out, before the scheduler starts  together  cordon.yml              nodes_info, node
#   Stop the nodes that have new addresses or subnets                  together  stop_moved_node.yml     host_reset
#   Restart the components that cached the former state                together  restart_nodes.yml       components, systemd_service
#   Wait for the other Nodes of the snapshot                           together  await_nodes.yml         restored_nodes
#
# `make docs` writes this comment from the playbook, playbooks/files/steps.yml, the task files and meta/argument_specs.yml.

- name: Refuse to run without the playbook
  ansible.builtin.fail:
    msg: >-
      The role restore cannot run alone, because it relies on the checks and the order of a playbook. It has changed nothing.
      Run the playbook quorate.kubernetes.restore, or use it with import_playbook.
  # Also with --tags, which would otherwise skip the role without a word.
  tags: [always]
