---
argument_specs:
  main:
    short_description: Cannot run alone. Use the playbook status to report the state of a cluster
    version_added: 1.0.0
    author: quorate.kubernetes contributors (@quorate)
    description:
      - Observes all hosts, queries the API and etcd once, and reports what is broken. Changes nothing. The playbook C(status) uses it.
  inventory:
    short_description: No tasks. Lists the variables to set in the inventory
    description:
      - The playbooks validate them before they contact a host. This entry point has no tasks.
    options:
      status_directory:
        description:
          - Directory on the control node for C(status.json) and C(status.html). By default C(status) in the cluster directory. Empty for none.
          - If Ansible would read the default directory as inventory, the files go to C(.status) beside it.
        type: path
      status_wait:
        description:
          - Seconds to wait until nothing is broken. V(0) reports at once.
        type: int
        default: 0
      status_backup_days:
        description:
          - Days after which the last backup, the last upload of a member, or Velero's last backup of a volume, is too old.
        type: int
        default: 7
      status_drill_days:
        description:
          - Days after which the last passed drill is too old. V(0) means never. A cluster without any drill gets no warning.
        type: int
        default: 30
      status_pki_directory:
        description:
          - PKI directory on the control node. By default that of the role pki.
        type: path
      status_pki_passphrase:
        description:
          - Passphrase of the keys in the PKI directory. By default that of the role pki.
        type: str
        no_log: true
