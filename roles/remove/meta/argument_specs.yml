---
argument_specs:
  main:
    short_description: Cannot run alone. Use the playbook remove to remove hosts from a running cluster
    version_added: 1.0.0
    author: quorate.kubernetes contributors (@quorate)
    description:
      - Removes hosts from a running cluster. The playbook C(remove) uses its entry points in their order.
  inventory:
    short_description: No tasks. Lists the variables to set in the inventory
    description:
      - The playbooks validate them before they contact a host. This entry point has no tasks.
    options:
      remove_hosts:
        description:
          - Hosts to remove from the cluster, as a list or separated by commas. Set it for one run only, as an extra variable.
          - A host may be dead, or already removed from the inventory.
        type: raw
        default: []
      remove_members:
        description:
          - Hosts that are removed from etcd only. They keep their other components.
        type: raw
        default: []
      remove_compromised:
        description:
          - Whether an attacker may have the keys of the hosts in O(remove_hosts).
          - Then the hosts are not contacted, and API servers refuse their certificates until they expire.
          - An empty value is refused.
        type: bool
        default: false
      remove_pki_directory:
        description:
          - PKI directory on the control node.
          - By default that of the role pki.
        type: path
      remove_pki_passphrase:
        description:
          - Passphrase of the CA keys, if they are encrypted.
          - By default that of the role pki.
        type: str
        no_log: true
      remove_abandon_volumes:
        description:
          - Whether to remove hosts that have local or hostPath PersistentVolumes. Their data stays on the hosts.
          - Set it for one run only, as an extra variable.
        type: bool
        default: false
      remove_force:
        description:
          - Whether to remove members even if the others may lose their quorum, for example one of two.
        type: bool
        default: false
      remove_drain_timeout:
        description:
          - Seconds to wait until all nodes that leave are drained. By default the longest C(workers_drain_timeout) of these nodes.
        type: int
      remove_drain_emptydir:
        description:
          - Whether to evict pods with C(emptyDir) volumes. The data in these volumes is lost. By default C(workers_drain_emptydir) of each node.
          - An empty value is refused.
        type: bool
      remove_drain_unmanaged:
        description:
          - Whether to evict pods without a controller. Nothing creates them again. Unless you set it, C(workers_drain_unmanaged) of each node applies.
        type: bool
        default: false
