---
# Folder on the control node for status.json and status.html. By default in the folder of the inventory. Empty for none.
# If Ansible would read the default folder as inventory, the files go to .status beside it.
status_directory: "{{ cluster_topology.directory }}/status"

# Seconds to wait until nothing is broken. 0 reports at once.
status_wait: 0

# Days after which the last snapshot of etcd is too old.
status_backup_days: 7

# Days after which the last passed drill is too old. 0 means never. A cluster without any drill gets no warning.
status_drill_days: 30

# Folder of the CAs on the control node, and the passphrase of their keys. By default those of the role pki.
status_pki_directory: "{{ pki_directory | default(cluster_topology.directory ~ '/pki') }}"
status_pki_passphrase: "{{ pki_passphrase | default('') }}"
