---
argument_specs:
  main:
    short_description: Cannot run alone. Use the playbook reboot to upgrade the packages of a host, and reboot it
    version_added: 1.0.0
    author: quorate.kubernetes contributors (@quorate)
    description:
      - Finds out whether a host has to reboot, and reboots it once etcd and the API can tolerate its absence. Then waits until all its components are ready.
  inventory:
    short_description: No tasks. Lists the variables to set in the inventory
    description:
      - The playbooks validate them before they contact a host. This entry point has no tasks.
    options:
      reboot_all:
        description:
          - Whether all hosts reboot. By default only the hosts that need a reboot do.
          - If an earlier run was interrupted, the hosts that it has already rebooted are skipped.
        type: bool
        default: false
      reboot_upgrade_packages:
        description:
          - Whether to upgrade the packages of the operating system after the drain, with C(apt) or C(dnf). Packages on hold stay as they are.
          - A host with upgraded packages always reboots.
        type: bool
        default: false
      reboot_timeout:
        description:
          - Seconds to wait until a host is back, and then again until all its components are ready.
        type: int
        default: 600
