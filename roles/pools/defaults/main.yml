---
# The variable cluster_pools describes the pools. These apply to all of them.

# Lifetime of the certificates of the nodes of pools, in days. A node renews them after half of it.
pools_certificate_days: 7

# Seconds after which a pool Node that no longer reports is deleted, if the cluster has no cloud provider. 0 for never.
pools_forget_after: 3600

# Nodes of a pool that are changed at the same time, after the first one. It is a number, or a percentage.
pools_batch: "{{ upgrade_batch | default(workers_batch | default('auto')) }}"

# Seconds in which a node has to download and apply a revision.
pools_ready_timeout: 600

# Directory on the control node for the files of the playbook user_data.
pools_user_data_directory: "{{ cluster_topology.directory }}/user_data"

# Template of the unit of the agent, which is a part of the user data.
pools_agent_unit_template: pool-agent.service.j2

# Template of the RBAC rules and the admission policy of pools.
pools_access_template: pool-access.yml.j2

# PKI directory on the control node. By default that of the role pki.
pools_pki_directory: "{{ pki_directory | default(cluster_topology.directory ~ '/pki') }}"

# Passphrase of the keys in the PKI directory. By default that of the role pki.
pools_pki_passphrase: "{{ pki_passphrase | default('') }}"

# No settings: the playbooks of the collection pass these parameters to the role.
__pools_hosts_have_left: false  # whether the names and addresses of leaving hosts are free
__pools_publishes_only: false  # whether nodes keep their revision
