---
# Runs the OpenTelemetry Collector on each host where `node_logs` is true.
# Defines the unit `log-shipper`. The role workers starts it on nodes, and the stage etcd on hosts that only run etcd.
# Needs the facts `cluster_topology` and `host_observation`.
#
# The work begins in playbooks/site.yml, and not here. It uses the role in these steps, between those of other roles.
# A step runs only if a host needs it.
#
#   STEP              HOSTS       TASK FILE                             MODULES
#   Compare the node  together    workers/tasks/plan.yml                component_plan
#   Start the node    together    workers/tasks/start_or_leave_out.yml  components
#   Restart the node  in batches  workers/tasks/start.yml               components
#
# `make docs` writes this comment from the playbook, playbooks/files/steps.yml, the task files and meta/argument_specs.yml.

- name: Refuse to run without the playbook
  ansible.builtin.fail:
    msg: >-
      The role log_shipper cannot run alone, because it relies on the checks and the order of a playbook. It has changed nothing.
      Run the playbook quorate.kubernetes.site, or use it with import_playbook.
  # Also with --tags, which would otherwise skip the role without a word.
  tags: [always]
