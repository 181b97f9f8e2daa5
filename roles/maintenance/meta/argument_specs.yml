---
argument_specs:
  main:
    short_description: Cannot run alone. Use the playbook maintenance to take a host out, and to bring it back
    version_added: 1.0.0
    author: quorate.kubernetes contributors (@quorate)
    description:
      - Records which hosts are out for maintenance. The checks, the drain and the waits are those of the playbook reboot.
  inventory:
    short_description: No tasks. Lists the variables to set in the inventory
    description:
      - The playbooks validate them before they contact a host. This entry point has no tasks.
    options:
      maintenance_take_out:
        description:
          - The host to take out for maintenance. Pass it with C(-e).
        type: str
        default: ""
      maintenance_bring_back:
        description:
          - The host to bring back. Pass it with C(-e).
        type: str
        default: ""
