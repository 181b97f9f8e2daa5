---
# Directory on the control node for status.json and status.html. By default in the cluster directory. Empty for none.
# If Ansible would read the default directory as inventory, the files go to .status beside it.
status_directory: "{{ cluster_topology.directory }}/status"

# Seconds to wait until nothing is broken. 0 reports at once.
status_wait: 0

# Days after which the last backup, the last upload of a member, or the last backup of a volume is too old.
status_backup_days: 7

# Days after which the last passed drill is too old. 0 means never. A cluster without any drill gets no warning.
status_drill_days: 30

# PKI directory on the control node, and the passphrase of its keys. By default those of the role pki.
status_pki_directory: "{{ pki_directory | default(cluster_topology.directory ~ '/pki') }}"
status_pki_passphrase: "{{ pki_passphrase | default('') }}"
