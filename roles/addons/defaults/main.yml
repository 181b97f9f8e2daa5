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

# metrics-server, for kubectl top and the HorizontalPodAutoscaler. It runs on the masters.
addons_metrics_server: "{{ addons_headlamp | bool }}"
addons_metrics_server_replicas: "{{ [2, cluster_topology.masters | length] | min }}"
addons_metrics_server_image: "{{ cluster_topology.images.metrics_server[__addons_image_source] }}"
addons_metrics_server_resources:
  requests: {cpu: 100m, memory: 200Mi}
addons_metrics_server_template: metrics-server.yml.j2

# Headlamp, a dashboard. People log in with their own token, so it shows and changes only what they may.
addons_headlamp: false
addons_headlamp_host: ""
addons_headlamp_oidc_client_id: "{{ __addons_oidc_issuers | map(attribute='audiences') | flatten | first | default('') }}"
addons_headlamp_oidc_client_secret: ""
addons_headlamp_oidc_scopes: [email, groups]
addons_headlamp_image: ghcr.io/headlamp-k8s/headlamp:v0.46.0@sha256:8a0ef97527544baa2b35825940ddf4db6e2d09c30cd5aa31fd269ff604cc8b75
addons_headlamp_resources:
  requests: {cpu: 50m, memory: 128Mi}
addons_headlamp_template: headlamp.yml.j2

# local-path-provisioner: each volume is a directory on one node.
addons_storage: false
addons_storage_directory: /var/lib/local-path
addons_storage_reclaim_policy: Retain
addons_storage_default_class: true
addons_storage_image: "{{ cluster_topology.images.local_path_provisioner[__addons_image_source] }}"
addons_storage_helper_image: "{{ cluster_topology.images.busybox[__addons_image_source] }}"
addons_storage_resources:
  requests: {cpu: 10m, memory: 32Mi}
addons_storage_template: local-path.yml.j2

# MetalLB in layer 2 mode gives these addresses to Services of type LoadBalancer.
addons_load_balancer_addresses: []
addons_load_balancer_controller_image: "{{ cluster_topology.images.metallb_controller[__addons_image_source] }}"
addons_load_balancer_speaker_image: "{{ cluster_topology.images.metallb_speaker[__addons_image_source] }}"
addons_load_balancer_resources:
  requests: {cpu: 20m, memory: 64Mi}
addons_load_balancer_template: metallb.yml.j2

# Traefik, for Gateway API and Ingress.
addons_ingress: false
addons_ingress_host_ports: >-
  {{ addons_load_balancer_addresses | quorate.kubernetes.as_list | length == 0 and not cluster_topology.has_cloud_provider }}
addons_ingress_replicas: >-
  {{ [2, cluster_topology.nodes | map('extract', cluster_topology.hosts) | rejectattr('taints') | list | length
  or cluster_topology.masters | length] | min }}
addons_ingress_certificate: ""
addons_ingress_default_class: true
addons_ingress_service_annotations: {}
addons_ingress_flags: {}
addons_ingress_image: "{{ cluster_topology.images.traefik[__addons_image_source] }}"
addons_ingress_resources:
  requests: {cpu: 100m, memory: 128Mi}
addons_ingress_template: traefik.yml.j2

# Your own add-ons, by name. Each has objects or a Helm chart.
addons_extra: {}

# Add-ons that a run may delete although another checkout has applied them. Set it for one run only: -e addons_remove=NAME
addons_remove: []

# The Helm binary of the control node.
addons_helm: helm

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

# Manifests of your own CNI, if cluster_network is none. They are applied before the run waits for the nodes.
addons_network_files: []
addons_network_objects: []
addons_network_text: ""

# Manifests of the cloud controller manager, with cluster_cloud_provider: external.
addons_cloud_files: []
addons_cloud_objects: []
addons_cloud_text: ""

# Whether a cloud controller manager runs, so that a run has it initialize all nodes. Set it if you install one by other means.
addons_cloud_runs: >-
  {{ addons_cloud_files | quorate.kubernetes.as_list | length > 0 or addons_cloud_objects | quorate.kubernetes.as_list | length > 0
  or addons_cloud_text | length > 0 }}

# Seconds to wait for the nodes, and then for the add-ons, to become ready.
addons_ready_timeout: 180

# PKI directory on the control node, and the passphrase of its keys. By default those of the role pki.
addons_pki_directory: "{{ pki_directory | default(cluster_topology.directory ~ '/pki') }}"
addons_pki_passphrase: "{{ pki_passphrase | default('') }}"

# No settings: the playbooks of the collection pass these parameters to the role.
__addons_api_address: 127.0.0.1  # of the API server that gets the RBAC rules
