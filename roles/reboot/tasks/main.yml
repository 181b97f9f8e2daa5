---
# Finds out whether a host has to reboot, and reboots it once etcd and the API can tolerate its absence. Then waits until all its components are ready.
#
# The work begins in playbooks/reboot.yml, and not here. It uses the role in these steps, between those of other roles.
# A step runs only if a host needs it.
#
#   STEP                                                                      HOSTS       TASK FILE             MODULES
#   Decide whether the host reboots                                           together    plan.yml              package_upgrades_info, reboot_plan
#   Report if no host has to reboot                                           once        report_none.yml       debug
#   Wait for the host of an interrupted run                                   together    resume.yml            components_info
#   Record that the host is finished                                          together    finish.yml            file
#   Keep the next window from rebooting it again                              together    finish_in_window.yml  lineinfile
#   Record which hosts have to reboot                                         together    record.yml            lineinfile
#   Check that etcd and the API can do without the host                       in batches  check.yml             cluster_lock, api_servers_info, etcd_quorum
#   Upgrade the packages                                                      in batches  upgrade_packages.yml  cluster_lock, api_servers_info, etcd_quorum,
#                                                                                                               package
#   Check that etcd and the API can still do without the host                 in batches  check.yml             cluster_lock, api_servers_info, etcd_quorum
#   Reboot the host                                                           in batches  reboot.yml            reboot, components_info, etcd_quorum
#   Record that the host is finished                                          in batches  finish.yml            file
#   Keep the next window from rebooting it again                              in batches  finish_in_window.yml  lineinfile
#   Delete the records of the reboots, if no host is left for another window  together    finish.yml            file
#
# `make docs` writes this comment from the playbook, playbooks/files/steps.yml, the task files and meta/argument_specs.yml.

- name: Refuse to run without the playbook
  ansible.builtin.fail:
    msg: >-
      The role reboot cannot run alone, because it relies on the checks and the order of a playbook. It has changed nothing.
      Run the playbook quorate.kubernetes.reboot, or use it with import_playbook.
  # Also with --tags, which would otherwise skip the role without a word.
  tags: [always]
