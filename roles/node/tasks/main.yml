---
# Loads kernel modules, applies kernel settings and turns swap off. systemd units do this again at each boot.
# Defines these units, which the role workers starts.
# The entry point `system` installs missing packages, and lets firewalld accept connections from hosts and pods.
# Needs the facts `cluster_topology` and `host_observation`.
#
# The work begins in playbooks/site.yml, and not here. It uses the role in these steps, between those of other roles.
# A step runs only if a host needs it.
#
#   STEP                              HOSTS       TASK FILE                             MODULES
#   Check the packages of the bundle  together    check_bundle.yml                      bundled_packages
#   Change the trusted CAs            in batches  trust.yml                             trust_store
#   Prepare the operating system      in batches  system.yml                            bundled_packages, package, command, plan_note
#   Compare the node                  together    workers/tasks/plan.yml                component_plan
#   Start the node                    together    workers/tasks/start_or_leave_out.yml  components
#   Restart the node                  in batches  workers/tasks/start.yml               components
#
# `make docs` writes this comment from the playbook, playbooks/files/steps.yml, the task files and meta/argument_specs.yml.

- name: Refuse to run without the playbook
  ansible.builtin.fail:
    msg: >-
      The role node cannot run alone, because it relies on the checks and the order of a playbook. It has changed nothing.
      Run the playbook quorate.kubernetes.site, or use it with import_playbook.
  # Also with --tags, which would otherwise skip the role without a word.
  tags: [always]
