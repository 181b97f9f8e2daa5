---
# Runs haproxy on the loopback address of each node. kubelet, kube-proxy and flannel reach the API through it.
# Defines the unit `api-load-balancer`, which the role workers starts. With `cluster_api_balanced=false` it is not installed.
# Needs the facts `cluster_topology` and `host_observation`, and `/etc/kubernetes/pki/ca-chain.crt` of the role pki.
#
# The work begins in playbooks/site.yml, and not here. It uses the role in these steps, between those of other roles.
# A step runs only if a host needs it.
#
#   STEP                                   HOSTS       TASK FILE                             MODULES
#   Compare the node                       together    workers/tasks/plan.yml                component_plan
#   Add new masters to the load balancers  together    servers.yml                           components
#   Start the node                         together    workers/tasks/start_or_leave_out.yml  components
#   Restart the node                       in batches  workers/tasks/start.yml               components
#
# `make docs` writes this comment from the playbook, playbooks/files/steps.yml, the task files and meta/argument_specs.yml.

- name: Refuse to run without the playbook
  ansible.builtin.fail:
    msg: >-
      The role load_balancer cannot run alone, because it relies on the checks and the order of a playbook. It has changed nothing.
      Run the playbook quorate.kubernetes.site, or use it with import_playbook.
  # Also with --tags, which would otherwise skip the role without a word.
  tags: [always]
