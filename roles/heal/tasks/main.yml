---
# Asks every etcd member for its status, and decides whether members are replaced. The playbook `heal` uses its entry points in their order.
# Changes nothing if that is not safe, for example without quorum.
#
# The work begins in playbooks/heal.yml, and not here. It uses the role in these steps, between those of other roles.
# A step runs only if a host needs it.
#
#   STEP                                                         HOSTS     TASK FILE          MODULES
#   Query every etcd member for its status                       together  etcd_status.yml    etcd_info
#   Decide whether members are replaced                          once      decide.yml         heal, run_plan
#   Create spares with the hook new_spare, if there are too few  together  make_spares.yml    topology, set_fact, run_check, cluster_lock, witness, run_plan,
#                                                                                             heal
#   Decide again with the new spares                             together  decide_again.yml   topology, set_fact, run_check, etcd_info, heal, run_plan
#   Cancel the replacement of members that answer again          together  cancel.yml         topology, set_fact, run_check, cluster_lock, witness, etcd_info,
#                                                                                             heal
#   Observe the host                                             together  observe.yml        host_facts
#   Choose the spares                                            once      choose_spares.yml  spares, topology, set_fact, run_check, cluster_lock, witness,
#                                                                                             run_plan, heal
#   Record which spare replaces which member                     once      record.yml         heal
#   Record that the members have joined                          once      record_rejoin.yml  heal
#   Report the replacements                                      once      report.yml         heal
#
# `make docs` writes this comment from the playbook, playbooks/files/steps.yml, the task files and meta/argument_specs.yml.

- name: Refuse to run without the playbook
  ansible.builtin.fail:
    msg: >-
      The role heal cannot run alone, because it relies on the checks and the order of a playbook. It has changed nothing.
      Run the playbook quorate.kubernetes.heal, or use it with import_playbook.
  # Also with --tags, which would otherwise skip the role without a word.
  tags: [always]
