---
# Confirms the reset, which deletes local data. Set it for one run only: -e reset_confirmed=true
reset_confirmed: false

# Whether to reset hosts that have local or hostPath PersistentVolumes. Their data stays on the hosts.
reset_abandon_volumes: false

# Whether to delete the etcd data, audit logs and snapshots on the hosts. By default they are renamed and kept.
reset_delete_data: false

# Whether to rename the CAs, kubeconfigs and the checksum file on the control node. Only for a reset of the whole cluster. They are never deleted.
reset_delete_pki: false

# Whether to continue if the rest of the cluster would lose its quorum or does not answer. The rest of the cluster may be lost.
reset_force: false

# PKI directory on the control node, and the passphrase of its keys. By default those of the role pki.
reset_pki_directory: "{{ pki_directory | default(cluster_topology.directory ~ '/pki') }}"
reset_pki_passphrase: "{{ pki_passphrase | default('') }}"

# Seconds to wait for processes of pods to stop before they are killed.
reset_grace_period: 10

# Directories with the data of pods. All mounts in them are unmounted, then they are deleted.
reset_runtime_directories:
  - "{{ (workers_kubelet_flags | default({}) | quorate.kubernetes.as_mapping)['root-dir'] | default('/var/lib/kubelet') }}"
  - "{{ (container_runtime_config | default({}) | quorate.kubernetes.as_mapping).root | default('/var/lib/containerd') }}"
  - "{{ (container_runtime_config | default({}) | quorate.kubernetes.as_mapping).state | default('/run/containerd') }}"
  - /run/flannel
  - /run/nri
  - /var/lib/cni
  - /var/log/pods
  - /var/log/containers
  - /opt/containerd

# Files and directories that reset_delete_pki renames.
reset_control_node_paths:
  - "{{ reset_pki_directory }}"
  - "{{ pki_admin_kubeconfig | default(cluster_topology.directory ~ '/admin.kubeconfig') }}"
  - "{{ pki_break_glass_kubeconfig | default('') }}"
  - "{{ artifacts_lock_file | default(cluster_topology.directory ~ '/artifacts.lock.txt') }}"
  - "{{ cluster_topology.directory }}/cluster_versions.txt"
  - "{{ cluster_topology.directory }}/etcd_replaced.txt"
  - "{{ cluster_topology.directory }}/expelled_hosts.txt"
  - "{{ cluster_topology.directory }}/hosts_in_maintenance.txt"
  - "{{ cluster_topology.directory }}/node_addresses.txt"
  - "{{ cluster_topology.directory }}/pool_tokens.txt"
  - "{{ cluster_topology.directory }}/.quorate-watch.json"

# No settings: the playbooks of the collection pass these parameters to the role.
__reset_api_volumes: "{{ __reset_read.volumes | default({}) }}"  # the volumes of each node, as the API knows them
