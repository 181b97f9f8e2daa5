---
# Hosts to remove from the cluster, and hosts of which only the etcd member is removed. Lists, or names separated by commas.
# Set them for one run only: -e remove_hosts=w2,m3
remove_hosts: []
remove_members: []

# Whether an attacker may have the keys of remove_hosts. Then the hosts are not contacted, and API servers refuse their certificates until they expire.
remove_compromised: false

# Whether to remove hosts that have local or hostPath PersistentVolumes. Their data stays on the hosts.
remove_abandon_volumes: false

# Whether to remove members even if the others may lose their quorum, for example one of two.
remove_force: false

# Seconds to wait until the nodes are drained. Whether to evict pods with emptyDir volumes, whose data is lost, and pods without a controller.
# Unless you set them, each node has its own workers_drain_timeout, workers_drain_emptydir and workers_drain_unmanaged.
remove_drain_timeout: "{{ workers_drain_timeout | default(300) }}"
remove_drain_emptydir: "{{ workers_drain_emptydir | default(true) }}"
remove_drain_unmanaged: false

# PKI directory on the control node, and the passphrase of its keys. By default those of the role pki.
remove_pki_directory: "{{ pki_directory | default(cluster_topology.directory ~ '/pki') }}"
remove_pki_passphrase: "{{ pki_passphrase | default('') }}"
