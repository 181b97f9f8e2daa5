---
argument_specs:
  main:
    short_description: Cannot run alone. Use the playbook adopt to adopt a running kubeadm cluster in place
    version_added: 1.0.0
    author: quorate.kubernetes contributors (@quorate)
    description:
      - Surveys a kubeadm cluster, and converts it in place. The playbooks C(adopt_survey), C(adopt), C(adopt_rollback) and C(adopt_finish) use it.
  inventory:
    short_description: No tasks. Lists the variables to set in the inventory
    description:
      - The playbooks validate them before they contact a host. This entry point has no tasks.
    options:
      adopt_survey_directory:
        description:
          - Directory of the control node into which C(adopt_survey) writes the inventory and its report. A relative path starts at the working directory.
        type: path
        default: surveyed
      adopt_accept_downtime:
        description:
          - Whether to accept an API outage. Required if the cluster has fewer than three masters, or if its endpoint is one master.
        type: bool
        default: false
      adopt_accept_differences:
        description:
          - Variables in which the inventory may differ from what the survey proposes.
          - It has no effect on settings that running pods or a rollback need, such as versions and networks.
        type: list
        elements: str
        default: []
      adopt_confirmed:
        description:
          - Confirms that C(adopt_finish) rules out a rollback to kubeadm. Set it to the cluster name, for one run only, as an extra variable.
        type: str
        default: ''
      adopt_timeout:
        description:
          - Seconds to wait for a static pod or the pod of a DaemonSet to stop, or to become ready.
        type: int
        default: 180
