---
argument_specs:
  main:
    short_description: Cannot run alone. Use the playbook heal to replace dead etcd members with spares
    version_added: 1.0.0
    author: quorate.kubernetes contributors (@quorate)
    description:
      - Asks every etcd member for its status, and decides whether members are replaced. The playbook C(heal) uses its entry points in their order.
      - Changes nothing if that is not safe, for example without quorum.
  inventory:
    short_description: No tasks. Lists the variables to set in the inventory
    description:
      - The playbooks validate them before they contact a host. This entry point has no tasks.
    options:
      heal_mode:
        description:
          - V(at_once) replaces dead members immediately.
          - V(patient) applies the limits O(heal_after), O(heal_cooldown) and O(heal_per_day). The watcher uses it.
          - V(look) only reports what V(patient) would do, and records when members stopped answering.
        type: str
        choices:
          - at_once
          - patient
          - look
        default: at_once
      heal_after:
        description:
          - Seconds that a member has to be dead before the watcher replaces it. Set it to more than a reboot takes.
        type: int
        default: 300
      heal_cooldown:
        description:
          - Seconds between two replacements by the watcher.
        type: int
        default: 1800
      heal_per_day:
        description:
          - Maximum number of replacements by the watcher in 24 hours. V(0) means no limit.
        type: int
        default: 3
      heal_watcher:
        description:
          - Whether the playbook watch_etcd installs the watcher. V(false) removes it.
        type: bool
        default: true
      heal_every:
        description:
          - Interval of the watcher, in seconds.
        type: int
        default: 30
      heal_watcher_unit_template:
        description:
          - Template of the service of the watcher. It is a file name in C(templates) of the role, or a path of your own.
        type: str
        default: watcher.service.j2
      heal_watcher_timer_template:
        description:
          - Template of the timer that starts this service.
        type: str
        default: watcher.timer.j2
      heal_watcher_arguments:
        description:
          - More arguments for C(ansible-playbook), such as C(--vault-password-file=/etc/quorate/vault).
          - Every user of the control node can read them, so do not put secrets here.
        type: list
        elements: str
        default: []
      heal_watcher_unit:
        description:
          - Name of the units of the watcher. If another cluster has this name, a suffix is added.
        type: str
        default: quorate-watch
      heal_watcher_user:
        description:
          - User that runs the watcher. By default the user who installs it.
          - The user needs the SSH keys, and write access to the inventory directory.
          - An empty value is refused.
        type: str
