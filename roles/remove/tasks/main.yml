---
# Removes hosts from a running cluster. The playbook `remove` uses its entry points in their order.
#
# The work begins in playbooks/remove.yml, and not here. It uses the role in these steps, between those of other roles.
# A step runs only if a host needs it.
#
#   STEP                                                                 HOSTS     TASK FILE              MODULES
#   Find the hosts that leave                                            together  group_hosts.yml        group_by
#   Find out which of the leaving hosts are reachable                    together  ping.yml               ping
#   Check the masters                                                    once      masters.yml            assert
#   Read the etcd members                                                once      etcd_members.yml       etcd_info
#   Read the nodes                                                       once      nodes.yml              nodes_info
#   Plan the removal before anything is changed                          once      preflight.yml          removal_plan
#   Record the bans for later runs                                       once      record.yml             cluster_records
#   Delete the API objects of the banned hosts                           once      expel.yml              expelled_nodes, summary
#   Ban compromised hosts from etcd                                      once      etcd_users.yml         etcd_access
#   Check that the hosts may leave while others are out for maintenance  once      check_maintenance.yml  maintenance_check
#   Check that the etcd for Events can do without the hosts              once      check_events.yml       etcd_quorum
#   Drain the nodes that leave                                           once      drain.yml              applications_info, node
#   Remove members from etcd                                             once      members.yml            etcd_member, etcd_access
#   Clean up hosts of which only the etcd member leaves                  together  clear_etcd.yml         etcd_member, components, timer, file
#   Record their bans for later runs                                     once      record.yml             cluster_records
#   Confirm their bans                                                   once      confirm_bans.yml       expelled_nodes, summary
#   Delete the nodes                                                     once      forget_nodes.yml       node, summary, maintenance_record
#   Check that the members have left etcd                                once      verify_members.yml     etcd_info
#   Check that the nodes have left the API                               once      verify_nodes.yml       nodes_info
#
# `make docs` writes this comment from the playbook, playbooks/files/steps.yml, the task files and meta/argument_specs.yml.

- name: Refuse to run without the playbook
  ansible.builtin.fail:
    msg: >-
      The role remove cannot run alone, because it relies on the checks and the order of a playbook. It has changed nothing.
      Run the playbook quorate.kubernetes.remove, or use it with import_playbook.
  # Also with --tags, which would otherwise skip the role without a word.
  tags: [always]
