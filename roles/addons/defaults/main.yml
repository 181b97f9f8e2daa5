---
# CoreDNS, the DNS server of the cluster.
addons_coredns: true
addons_coredns_replicas: "{{ [cluster_topology.by_size.addons_coredns_replicas, cluster_topology.nodes | length] | min }}"
addons_coredns_port: "{{ cluster_topology.dns_port }}"
addons_coredns_image: "{{ cluster_topology.images.coredns[__addons_image_source] }}"
addons_coredns_resources:
  requests: {cpu: 100m, memory: 70Mi}
  limits: {memory: 300Mi}

# Templates of the CoreDNS configuration and of its objects.
addons_corefile_template: Corefile.j2
addons_coredns_template: coredns.yml.j2

# metrics-server, for kubectl top and the HorizontalPodAutoscaler. It runs on masters: without them there is no API that needs it.
addons_metrics_server: false
addons_metrics_server_replicas: "{{ [2, cluster_topology.masters | length] | min }}"
addons_metrics_server_image: "{{ cluster_topology.images.metrics_server[__addons_image_source] }}"
addons_metrics_server_resources:
  requests: {cpu: 100m, memory: 200Mi}
addons_metrics_server_template: metrics-server.yml.j2

# Headlamp, a dashboard. People log in with their own token, so it shows and changes only what they may.
addons_headlamp: false
addons_headlamp_image: ghcr.io/headlamp-k8s/headlamp:v0.46.0@sha256:8a0ef97527544baa2b35825940ddf4db6e2d09c30cd5aa31fd269ff604cc8b75
addons_headlamp_resources:
  requests: {cpu: 50m, memory: 128Mi}
addons_headlamp_template: headlamp.yml.j2

# Template of the RBAC rules that the components of the cluster need.
addons_access_template: access.yml.j2

# Group of the administrators. To revoke their rights, delete the ClusterRoleBinding quorate:admins.
addons_admin_group: quorate:admins

# Where flannel stores its subnets. By default flannel_store.
addons_flannel_store: "{{ cluster_topology.flannel_store }}"

# More objects to apply: files or directories, relative to the inventory; a list of dictionaries; YAML text with any number of documents.
addons_files: []
addons_objects: []
addons_text: ""

# Likewise your own CNI, if cluster_network is none. It is applied before the run waits for the nodes.
addons_network_files: []
addons_network_objects: []
addons_network_text: ""

# Likewise the cloud controller manager, with cluster_cloud_provider: external.
addons_cloud_files: []
addons_cloud_objects: []
addons_cloud_text: ""

# Whether a cloud controller manager runs, so that a run has it initialize all nodes. Set it if you install one by other means.
addons_cloud_runs: >-
  {{ addons_cloud_files | quorate.kubernetes.as_list | length > 0 or addons_cloud_objects | quorate.kubernetes.as_list | length > 0
  or addons_cloud_text | length > 0 }}

# Seconds to wait for the nodes, and then for the add-ons, to become ready.
addons_ready_timeout: 180

# PKI directory on the control node, and the passphrase of their keys. By default those of the role pki.
addons_pki_directory: "{{ pki_directory | default(cluster_topology.directory ~ '/pki') }}"
addons_pki_passphrase: "{{ pki_passphrase | default('') }}"
