---
# Runs etcd as the unit `etcd`, with TLS on every listener and client certificates everywhere.
# The module `components` starts and restarts the unit. `etcd_member` changes the member list, and `etcd_quorum` says whether a member may stop.
# Needs the facts `cluster_topology` and `host_observation`, and the certificates of the role pki.
#
# The work begins in playbooks/site.yml, and not here. It uses the role in these steps, between those of other roles.
# A step runs only if a host needs it.
#
#   STEP                                       HOSTS          TASK FILE           MODULES
#   Read the etcd members                      once           leader.yml          etcd_info
#   Check the etcd data                        once           check_all_data.yml  etcd_bootstrap
#   Compare the etcd member                    together       plan.yml            etcd_bootstrap, component_plan
#   Compare the member of the etcd for Events  together       plan_events.yml     etcd_bootstrap, component_plan
#   Compare the optional components            together       plan_options.yml    component_plan
#   Find the etcd leader                       once           try_leader.yml      etcd_info
#   Bootstrap etcd                             together       bootstrap.yml       etcd_snapshot, components, etcd_quorum
#   Start etcd                                 together       start.yml           components, etcd_member
#   Join etcd                                  one at a time  join.yml            etcd_member, components
#   Prepare etcd for an older version          once           downgrade.yml       etcd_info, etcd_version
#   Restart etcd                               one at a time  roll.yml            cluster_lock, etcd_quorum, etcd_member, components
#   Keep nodes out of the etcd for Events      once           protect_events.yml  etcd_access
#   Change the snapshot timer                  together       snapshot_timer.yml  timer
#   Change the optional components             together       options.yml         components
#   Remove the etcd for Events                 together       remove_events.yml   etcd_member, components
#
# `make docs` writes this comment from the playbook, playbooks/files/steps.yml, the task files and meta/argument_specs.yml.

- name: Refuse to run without the playbook
  ansible.builtin.fail:
    msg: >-
      The role etcd cannot run alone, because it relies on the checks and the order of a playbook. It has changed nothing.
      Run the playbook quorate.kubernetes.site, or use it with import_playbook.
  # Also with --tags, which would otherwise skip the role without a word.
  tags: [always]
