---
# Surveys a kubeadm cluster, and converts it in place. The playbooks `adopt_survey`, `adopt`, `adopt_rollback` and `adopt_finish` use it.
#
# The work begins in playbooks/adopt.yml, and not here. It uses the role in these steps, between those of other roles.
# A step runs only if a host needs it.
#
#   STEP                                                                      HOSTS          TASK FILE     MODULES
#   Plan the adoption                                                         together       plan.yml      adopted_host, kubeadm_files_info, adoption_plan,
#                                                                                                          kubeadm_info, kubeadm_survey, kubeadm_keys
#   Begin the adoption                                                        together       begin.yml     adoption_plan, artifacts, adopted_host
#   Prepare kubeadm's components for the adoption                             together       prepare.yml   etcd_snapshot, manifests, adopted_host
#   Move the control plane and etcd, one master at a time                     one at a time  move.yml      cluster_lock, api_servers_info, etcd_quorum,
#                                                                                                          adopted_objects, adopted_host, slurp, components,
#                                                                                                          etcd_member
#   Move the nodes, masters first and one at a time, then workers in batches  in batches     move.yml      cluster_lock, api_servers_info, etcd_quorum,
#                                                                                                          adopted_objects, adopted_host, slurp, components,
#                                                                                                          etcd_member
#   Complete the adoption                                                     together       complete.yml  adopted_objects, kubeconfig, adopted_host
#
# `make docs` writes this comment from the playbook, playbooks/files/steps.yml, the task files and meta/argument_specs.yml.

- name: Refuse to run without the playbook
  ansible.builtin.fail:
    msg: >-
      The role adopt cannot run alone, because it relies on the checks and the order of a playbook. It has changed nothing.
      Run the playbook quorate.kubernetes.adopt, or use it with import_playbook.
  # Also with --tags, which would otherwise skip the role without a word.
  tags: [always]
