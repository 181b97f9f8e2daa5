---
# Whether the playbooks upgrade and reboot drain nodes before they change them. By default reboot does, and upgrade if the pods cannot stay.
upgrade_drain: null

# Workers that are changed at the same time, after the first one: a number, a percentage, or auto. The first worker by name decides for all.
upgrade_batch: "{{ workers_batch | default('auto') }}"

# Whether the first worker that the playbook upgrade changes has to pass the smoke test before the next one is touched.
upgrade_canary: false

# Number of nodes that may fail before the upgrade stops.
upgrade_max_failures: 0

# Whether to uncordon a node that failed, if it is ready after its rollback. By default it stays cordoned.
upgrade_uncordon_failed: false

# Packages that the playbook upgrade brings to the defaults of the collection. By default all. Versions in the inventory always apply.
upgrade_only: []

# A release of the next minor version of Kubernetes begins a trial, and rollback or complete ends it. Only as an extra variable.
upgrade_trial: ""

# Findings of the preview that neither stop the upgrade nor warn, by the names in its report, such as release:shop/web.
upgrade_accept: []

# File on the control node to which the order of the changes is written, as JSON. Empty for none.
upgrade_plan_file: ""

# PKI directory on the control node, and the passphrase of its keys. By default those of the role pki.
upgrade_pki_directory: "{{ pki_directory | default(cluster_topology.directory ~ '/pki') }}"
upgrade_pki_passphrase: "{{ pki_passphrase | default('') }}"

# No settings: the playbooks of the collection pass these parameters to the role.
__upgrade_allows_repair: false  # whether the run may go on to restart a canary that it cannot test
