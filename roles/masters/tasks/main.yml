---
# Runs the units `kube-apiserver`, `kube-controller-manager` and `kube-scheduler`, each as its own user.
# Masters restart one at a time, because these steps have the key `each` in `playbooks/files/steps.yml`.
# The module `api_servers_info` waits until the other API servers are ready. `components` then restarts the unit, and waits until it is ready.
# The role workers restarts kubelet and the other components of their nodes, also one master at a time.
# Needs the facts `cluster_topology` and `host_observation`, and the certificates of the role pki.
#
# The work begins in playbooks/site.yml, and not here. It uses the role in these steps, between those of other roles.
# A step runs only if a host needs it.
#
#   STEP                                      HOSTS          TASK FILE                     MODULES
#   Read the audit log                        together       read_audit_log.yml            audit_log_info
#   Compare the control plane                 together       plan.yml                      component_plan
#   Find the leaders of the controllers       once           try_leaders.yml               cluster_info
#   Start the control plane                   together       start.yml                     slurp, etcd_quorum, components
#   Restart the API server                    one at a time  roll_api_server.yml           etcd_quorum, api_servers_info, cluster_lock, components
#   Restart the controllers that do not lead  one at a time  roll_controllers.yml          components
#   Restart the leading controllers           one at a time  roll_leading_controllers.yml  components
#
# `make docs` writes this comment from the playbook, playbooks/files/steps.yml, the task files and meta/argument_specs.yml.

- name: Refuse to run without the playbook
  ansible.builtin.fail:
    msg: >-
      The role masters cannot run alone, because it relies on the checks and the order of a playbook. It has changed nothing.
      Run the playbook quorate.kubernetes.site, or use it with import_playbook.
  # Also with --tags, which would otherwise skip the role without a word.
  tags: [always]
