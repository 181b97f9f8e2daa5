---
# Hosts whose units and journals are collected, in addition to the unhealthy hosts.
diagnose_hosts: []

# Maximum number of journal lines for each unit.
diagnose_lines: 1000

# Directory on the control node for the archive.
diagnose_directory: "{{ cluster_topology.directory }}/status"

# PKI directory on the control node, and the passphrase of its keys. By default those of the role pki.
diagnose_pki_directory: "{{ pki_directory | default(cluster_topology.directory ~ '/pki') }}"
diagnose_pki_passphrase: "{{ pki_passphrase | default('') }}"
