---
argument_specs:
  main:
    short_description: Cannot run alone. Use the playbook drill to prove that the latest backup restores
    version_added: 1.0.0
    author: quorate.kubernetes contributors (@quorate)
    description:
      - Restores a snapshot into a throwaway etcd, and decrypts all Secrets with the keys of the backup. The playbooks C(drill) and C(schedule_drill) use it.
  inventory:
    short_description: No tasks. Lists the variables to set in the inventory
    description:
      - The playbooks validate them before they contact a host. This entry point has no tasks.
    options:
      drill_snapshot:
        description:
          - Snapshot to test. Set it for one run only. Only drills of V(latest) are recorded for C(status) and the alerts.
          - V(latest) is the newest one in C(cluster_remote). Without backup storage it is the newest one on the control node.
          - Anything else is the path of a file on the control node. Relative paths start at the cluster directory.
        type: str
        default: latest
      drill_timeout:
        description:
          - Seconds for each step on the member, such as restoring the snapshot.
        type: int
        default: 600
      drill_timer:
        description:
          - Whether the playbook C(schedule_drill) installs the timer on the control node, or removes it.
        type: bool
        default: true
      drill_schedule:
        description:
          - When the timer runs, as C(OnCalendar) of systemd.
        type: str
        default: Tue 10:00
      drill_unit:
        description:
          - Name of the service and the timer. If another cluster has this name, a suffix is added.
        type: str
        default: quorate-drill
      drill_user:
        description:
          - User of the control node that the timer runs as. By default that of the backup timer.
          - An empty value is refused.
        type: str
      drill_arguments:
        description:
          - Further arguments of C(ansible-playbook) for the timer, such as C(--vault-password-file). By default those of the backup timer.
        type: list
        elements: str
      drill_failure_unit:
        description:
          - A unit that systemd starts if a drill of the timer fails. By default that of the backup timer.
          - Empty for none.
        type: str
