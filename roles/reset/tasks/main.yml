---
# Stops and removes everything that the collection has installed on the host. etcd data, audit logs and snapshots are renamed and kept.
#
# The work begins in playbooks/reset.yml, and not here. It uses the role in these steps, between those of other roles.
# A step runs only if a host needs it.
#
#   STEP                                                                   HOSTS          TASK FILE                 MODULES
#   Ask for confirmation, and check that the rest of the cluster survives  together       preflight.yml             nodes_info, host_reset, maintenance_check,
#                                                                                                                   etcd_quorum, etcd_info, api_servers_info,
#                                                                                                                   lineinfile
#   Remove members from etcd, one at a time                                one at a time  leave_etcd.yml            etcd_member
#   Ban the nodes in the cluster that stays                                once           ban.yml                   cluster_records, copy
#   Reset the hosts                                                        together       reset_host.yml            host_reset
#   Delete the nodes from the cluster that stays                           together       forget_node.yml           api_servers_info, node, expelled_nodes,
#                                                                                                                   summary
#   End the maintenance of hosts, if the whole cluster is reset            once           end_maintenance.yml       maintenance_record
#   Let site build a new cluster, if the whole cluster is reset            once           permit_build.yml          build_permit
#   Back up the CAs                                                        once           back_up_control_node.yml  local_backup
#
# `make docs` writes this comment from the playbook, playbooks/files/steps.yml, the task files and meta/argument_specs.yml.

- name: Refuse to run without the playbook
  ansible.builtin.fail:
    msg: >-
      The role reset cannot run alone, because it relies on the checks and the order of a playbook. It has changed nothing.
      Run the playbook quorate.kubernetes.reset, or use it with import_playbook.
  # Also with --tags, which would otherwise skip the role without a word.
  tags: [always]
