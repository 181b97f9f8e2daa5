---
argument_specs:
  main:
    short_description: Cannot run alone. Use the playbook diagnose to write one archive about a cluster
    version_added: 1.0.0
    author: quorate.kubernetes contributors (@quorate)
    description:
      - Writes one archive about a cluster, for a bug report or a colleague. Changes nothing. The playbook C(diagnose) uses it.
  inventory:
    short_description: No tasks. Lists the variables to set in the inventory
    description:
      - The playbooks validate them before they contact a host. This entry point has no tasks.
    options:
      diagnose_hosts:
        description:
          - Hosts whose units and journals are collected, in addition to the unhealthy hosts.
        type: list
        elements: str
        default: []
      diagnose_lines:
        description:
          - Maximum number of journal lines for each unit. The archive gets at most 256 KiB of each.
        type: int
        default: 1000
      diagnose_directory:
        description:
          - Directory on the control node for the archive. By default C(status) in the cluster directory.
          - If Ansible would read the default directory as inventory, the archive goes to C(.status) beside it.
        type: path
      diagnose_pki_directory:
        description:
          - PKI directory on the control node. By default that of the role pki.
        type: path
      diagnose_pki_passphrase:
        description:
          - Passphrase of the keys in the PKI directory. By default that of the role pki.
        type: str
        no_log: true
