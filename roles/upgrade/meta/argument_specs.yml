---
argument_specs:
  main:
    short_description: Cannot run alone. Use the playbook upgrade to check a cluster, upgrade it, and report the result
    version_added: 1.0.0
    author: quorate.kubernetes contributors (@quorate)
    description:
      - Reads versions, health and leaders from the API, and finds what could block or break the upgrade. This includes hosts outside of C(--limit).
      - Reports nodes that failed, and the downtime of each component.
  inventory:
    short_description: No tasks. Lists the variables to set in the inventory
    description:
      - The playbooks validate them before they contact a host. This entry point has no tasks.
    options:
      upgrade_drain:
        description:
          - Whether the playbooks upgrade and reboot drain nodes before they change them.
          - By default C(reboot) does. C(upgrade) does for a minor version of kubelet, a change of the container runtime, or a pod that a restarted
            kubelet would kill.
          - An empty value is refused.
        type: bool
      upgrade_batch:
        description:
          - Workers that are changed at the same time, after the first one. A number, a percentage of the workers that change, or V(auto).
          - By default C(workers_batch). If workers have different values, the first worker by name decides for all.
        type: raw
      upgrade_canary:
        description:
          - Whether the first worker that the playbook upgrade changes has to pass the smoke test before the next one is touched.
          - So does the first node of each pool. To choose the worker, set it only for that host.
        type: bool
        default: false
      upgrade_max_failures:
        description:
          - Number of nodes that may fail before the upgrade stops.
        type: int
        default: 0
      upgrade_uncordon_failed:
        description:
          - Whether to uncordon a node that failed, if it is ready after its rollback. By default it stays cordoned.
        type: bool
        default: false
      upgrade_only:
        description:
          - Packages that the playbook upgrade brings to the defaults of the collection, as a list or separated by commas. By default all.
          - The others keep their versions. Versions that the inventory names always apply.
          - The run is refused if none of its hosts would get any of these packages.
          - An empty value is refused.
        type: list
        elements: str
        default: []
      upgrade_trial:
        description:
          - A release of the next minor version of Kubernetes, such as V(1.37.4), which the control plane runs on trial.
          - V(rollback) ends the trial, and V(complete) finishes the upgrade.
          - Only the playbook upgrade takes it, and only as an extra variable.
          - An empty value from an expression or from C(-e) is refused.
        type: str
        default: ''
      upgrade_accept:
        description:
          - Findings of the preview that neither stop the upgrade nor warn, as a list or separated by commas.
          - The report has the name of each finding, such as C(release:shop/web).
        type: list
        elements: str
        default: []
      upgrade_plan_file:
        description:
          - File on the control node to which the order of the changes is written, as JSON. Empty for none.
        type: str
        default: ''
      upgrade_pki_directory:
        description:
          - PKI directory on the control node. Its CAs sign a short-lived client certificate for each task that calls the API.
        type: path
      upgrade_pki_passphrase:
        description:
          - Passphrase of the keys in O(upgrade_pki_directory).
        type: str
        no_log: true
