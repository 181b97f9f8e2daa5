---
argument_specs:
  main:
    short_description: Cannot run alone. Use the playbook site to prepare a cluster for workers that join by themselves
    version_added: 1.0.0
    author: quorate.kubernetes contributors (@quorate)
    description:
      - Publishes the pools of C(cluster_pools), updates their nodes, and writes their user data. The playbooks C(site), C(upgrade) and C(user_data) use it.
  inventory:
    short_description: No tasks. Lists the variables to set in the inventory
    description:
      - The playbooks validate them before they contact a host. This entry point has no tasks.
    options:
      pools_certificate_days:
        description: Lifetime of the certificates of the nodes of pools, in days. A node renews them after half of it.
        type: int
        default: 7
      pools_forget_after:
        description: Seconds after which a pool Node that no longer reports is deleted, if the cluster has no cloud provider. 0 for never.
        type: int
        default: 3600
      pools_batch:
        description: Nodes of a pool that are changed at the same time, after the first one. It is a number, a percentage, or V(auto).
        type: raw
      pools_ready_timeout:
        description: Seconds in which a node has to download and apply a revision.
        type: int
        default: 600
      pools_user_data_directory:
        description: Directory on the control node for the files of the playbook user_data.
        type: path
      pools_agent_unit_template:
        description: Template of the unit of the agent, which is a part of the user data.
        type: str
        default: pool-agent.service.j2
      pools_access_template:
        description: Template of the RBAC rules and the admission policy of pools.
        type: str
        default: pool-access.yml.j2
      pools_pki_directory:
        description: PKI directory on the control node. By default that of the role pki.
        type: path
      pools_pki_passphrase:
        description: Passphrase of the keys in the PKI directory. By default that of the role pki.
        type: str
        no_log: true
