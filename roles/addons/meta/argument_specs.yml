---
argument_specs:
  main:
    short_description: Cannot run alone. Use the playbook site to apply CoreDNS, optional add-ons and your own objects
    version_added: 1.0.0
    author: quorate.kubernetes contributors (@quorate)
    description:
      - Applies RBAC rules, CoreDNS, optional add-ons and your own objects, and waits until the add-ons are ready. It needs no kubectl.
      - It runs on one master, after the nodes are ready.
  inventory:
    short_description: No tasks. Lists the variables to set in the inventory
    description:
      - The playbooks validate them before they contact a host. This entry point has no tasks.
    options:
      addons_coredns:
        description:
          - Whether to run CoreDNS. If not, provide a DNS server at the tenth address of C(cluster_service_network), because pods ask that address.
          - If you set it to false later, its objects stay in the cluster.
        type: bool
        default: true
      addons_coredns_replicas:
        description:
          - Number of CoreDNS pods. They are spread over nodes and zones. Their PodDisruptionBudget allows one to be unavailable.
          - By default two, and more in large clusters. See docs/reference/sizes.md.
        type: int
      addons_coredns_port:
        description:
          - Port of the CoreDNS pods, which NetworkPolicies have to allow. The Service always has port 53.
          - By default the port that the cluster was built with, V(53) for a new one. To change it, see docs/update.md#defaults-that-only-new-clusters-get.
        type: int
        choices: [53, 1053]
      addons_coredns_image:
        description:
          - CoreDNS image. C(IMAGE@sha256:DIGEST) pins it.
          - By default the official image. It is pinned by its digest if the collection knows the digest and nodes pull from a registry.
        type: str
      addons_coredns_resources:
        description:
          - Resource requests and limits of a CoreDNS pod.
        type: dict
        default:
          requests:
            cpu: 100m
            memory: 70Mi
          limits:
            memory: 300Mi
      addons_corefile_template:
        description:
          - Template of the CoreDNS configuration. It is a file name in C(templates) of the role, or a path of your own.
        type: str
        default: Corefile.j2
      addons_coredns_template:
        description:
          - Template of all CoreDNS objects.
        type: str
        default: coredns.yml.j2
      addons_metrics_server:
        description:
          - Whether to run metrics-server. C(kubectl top) and the HorizontalPodAutoscaler need it.
          - By default true with O(addons_headlamp), otherwise false. If it becomes false later, its objects are deleted.
        type: bool
      addons_metrics_server_replicas:
        description:
          - Number of metrics-server pods. Each runs on a master of its own. Their PodDisruptionBudget allows one to be unavailable.
        type: int
      addons_metrics_server_image:
        description:
          - metrics-server image. C(IMAGE@sha256:DIGEST) pins it.
          - By default the official image. It is pinned by its digest if the collection knows the digest and nodes pull from a registry.
        type: str
      addons_metrics_server_resources:
        description:
          - Resource requests and limits of a metrics-server pod. The default is enough for 100 nodes.
        type: dict
        default:
          requests:
            cpu: 100m
            memory: 200Mi
      addons_metrics_server_template:
        description:
          - Template of all metrics-server objects.
        type: str
        default: metrics-server.yml.j2
      addons_headlamp:
        description:
          - Whether to run the dashboard Headlamp. It has no permissions of its own, because people log in with their own token.
          - If you set it to false later, its objects are deleted.
        type: bool
        default: false
      addons_headlamp_host:
        description:
          - DNS name at which Traefik serves Headlamp by HTTPS. It needs O(addons_ingress), and O(addons_ingress_certificate) for this name.
          - If it is empty, Headlamp is not served outside the cluster.
        type: str
        default: ""
      addons_headlamp_oidc_client_id:
        description:
          - OIDC client of Headlamp at O(addons_headlamp_host). It must be among the C(audiences) of an issuer in C(masters_authentication_config).
          - By default the first audience of the first issuer. If it is empty, people log in only with tokens.
        type: str
      addons_headlamp_oidc_client_secret:
        description:
          - Secret of that client, if the provider demands one. A public client has none.
        type: str
        no_log: true
        default: ""
      addons_headlamp_oidc_scopes:
        description:
          - Scopes that Headlamp requests besides V(openid). Some providers need V(offline_access) to renew a login.
        type: list
        elements: str
        default: [email, groups]
      addons_headlamp_image:
        description:
          - Headlamp image. The digest pins it. The nodes pull it from its registry, unless they import it from C(artifacts_bundle).
        type: str
        default: ghcr.io/headlamp-k8s/headlamp:v0.46.0@sha256:8a0ef97527544baa2b35825940ddf4db6e2d09c30cd5aa31fd269ff604cc8b75
      addons_headlamp_resources:
        description:
          - Resource requests and limits of the Headlamp pod.
        type: dict
        default:
          requests:
            cpu: 50m
            memory: 128Mi
      addons_headlamp_template:
        description:
          - Template of all Headlamp objects.
        type: str
        default: headlamp.yml.j2
      addons_storage:
        description:
          - Whether to run local-path-provisioner, with the StorageClass C(local-path). Each volume is a directory on one node, never on a node of a pool.
          - If you set it to false later, the provisioner is deleted. Volumes and their data stay.
        type: bool
        default: false
      addons_storage_directory:
        description:
          - Directory of the volumes on each node. A change applies only to new volumes.
        type: str
        default: /var/lib/local-path
      addons_storage_reclaim_policy:
        description:
          - What happens to a volume when its PVC is deleted. V(Delete) deletes its data.
          - If it changes, the run replaces the StorageClass. Existing volumes keep their policy.
        type: str
        choices: [Retain, Delete]
        default: Retain
      addons_storage_default_class:
        description:
          - Whether PVCs that name no StorageClass get C(local-path).
        type: bool
        default: true
      addons_storage_image:
        description:
          - Image of local-path-provisioner. By default the official one, as for O(addons_coredns_image).
        type: str
      addons_storage_helper_image:
        description:
          - BusyBox image of the pods that create and delete the directory of a volume. By default the official one, as for O(addons_coredns_image).
        type: str
      addons_storage_resources:
        description:
          - Resource requests and limits of the provisioner's pod.
        type: dict
        default:
          requests:
            cpu: 10m
            memory: 32Mi
      addons_storage_template:
        description:
          - Template of all local-path-provisioner objects.
        type: str
        default: local-path.yml.j2
      addons_load_balancer_addresses:
        description:
          - Unused addresses in the network of the nodes, which MetalLB gives to Services of type LoadBalancer. Without any, MetalLB does not run.
          - Each item is a range such as V(192.0.2.240-192.0.2.249), a network such as V(192.0.2.240/29), or one address. IPv6 needs dual stack.
          - Addresses that end in C(.0) or C(.255) are not used.
        type: list
        elements: str
        default: []
      addons_load_balancer_controller_image:
        description:
          - Image of MetalLB's controller. By default the official one, as for O(addons_coredns_image).
        type: str
      addons_load_balancer_speaker_image:
        description:
          - Image of MetalLB's speaker. By default the official one, as for O(addons_coredns_image).
        type: str
      addons_load_balancer_resources:
        description:
          - Resource requests and limits of each MetalLB pod.
        type: dict
        default:
          requests:
            cpu: 20m
            memory: 64Mi
      addons_load_balancer_template:
        description:
          - Template of all MetalLB objects.
        type: str
        default: metallb.yml.j2
      addons_ingress:
        description:
          - Whether to run Traefik, with the IngressClass, the GatewayClass and the shared Gateway C(traefik). It can read all Secrets.
          - If you set it to false later, Traefik is deleted. Your routes and the CRDs of Gateway API stay.
        type: bool
        default: false
      addons_ingress_host_ports:
        description:
          - Whether Traefik runs on every worker, on its ports 80 and 443. Otherwise it has a Service of type LoadBalancer.
          - By default true if the cluster has neither O(addons_load_balancer_addresses) nor a cloud provider.
          - If another program listens on these ports, the run stops unless you set this to true yourself.
        type: bool
      addons_ingress_replicas:
        description:
          - Number of Traefik pods behind the Service of type LoadBalancer. Each needs a node of its own.
          - By default two, or one if only one node can run them. Their PodDisruptionBudget allows one to be unavailable.
        type: int
      addons_ingress_certificate:
        description:
          - Name of a TLS Secret in C(kube-system). With it, the shared Gateway also has the listener C(https).
          - An Ingress, or a Gateway of your own, names its own Secret.
        type: str
        default: ""
      addons_ingress_default_class:
        description:
          - Whether Traefik serves an Ingress that names no IngressClass.
        type: bool
        default: true
      addons_ingress_service_annotations:
        description:
          - Annotations of Traefik's Service, such as C(metallb.io/loadBalancerIPs) for a fixed address, or those of a cloud's load balancer.
        type: dict
        default: {}
      addons_ingress_flags:
        description:
          - More flags of Traefik, such as C(accesslog). Their case does not matter. They replace flags of the same name, and V(null) removes one.
        type: dict
        default: {}
      addons_ingress_image:
        description:
          - Image of Traefik. By default the official one, as for O(addons_coredns_image).
        type: str
      addons_ingress_resources:
        description:
          - Resource requests and limits of a Traefik pod.
        type: dict
        default:
          requests:
            cpu: 100m
            memory: 128Mi
      addons_ingress_template:
        description:
          - Template of all Traefik objects.
        type: str
        default: traefik.yml.j2
      addons_extra:
        description:
          - Your own add-ons, by name. Each has objects or a Helm chart. See docs/addons.md.
          - What you remove from it is deleted, except PersistentVolumes, PVCs, CRDs and Namespaces.
        type: dict
        no_log: true
        default: {}
      addons_remove:
        description:
          - Add-ons that a run may downgrade, or delete in whole or in part, although another checkout has applied them. Set it for one run, with C(-e).
          - It also takes the names of CustomResourceDefinitions that may lose a version or a field.
        type: list
        elements: str
        default: []
      addons_helm:
        description:
          - Name or path of the Helm binary on the control node. Only charts need it.
        type: str
        default: helm
      addons_files:
        description:
          - Files, directories or patterns with your own manifests, relative to the inventory. They are read as C(kubectl apply -f) reads them.
          - They may be encrypted with Ansible Vault. See docs/addons.md#apply-your-own-manifests.
        type: list
        elements: path
        default: []
      addons_objects:
        description:
          - Your own objects. An object that you remove from this list stays in the cluster.
        type: list
        elements: dict
        default: []
        no_log: true
      addons_text:
        description:
          - Your own objects, as YAML text with any number of documents.
        type: str
        default: ''
        no_log: true
      addons_cloud_files:
        description:
          - Manifests of the cloud controller manager, named as in O(addons_files).
        type: list
        elements: path
        default: []
      addons_cloud_objects:
        description:
          - Objects of the cloud controller manager. They are applied before all other add-ons, if C(cluster_cloud_provider) is V(external).
        type: list
        elements: dict
        default: []
        no_log: true
      addons_cloud_text:
        description:
          - Objects of the cloud controller manager, as YAML text with any number of documents.
        type: str
        default: ''
        no_log: true
      addons_cloud_runs:
        description:
          - Whether a cloud controller manager runs. If true, a run waits until it has initialized all nodes.
          - By default true if the inventory has its objects. Set it if you install one by other means, such as Helm.
        type: bool
      addons_ready_timeout:
        description:
          - Seconds to wait for the nodes, and then for the add-ons, to become ready.
        type: int
        default: 180
      addons_pki_directory:
        description:
          - PKI directory on the control node. Its CAs sign a short-lived client certificate for each task that calls the API.
        type: path
      addons_pki_passphrase:
        description:
          - Passphrase of the keys in O(addons_pki_directory).
        type: str
        no_log: true
      addons_access_template:
        description:
          - Template of the RBAC rules that the components and administrators of the cluster need.
        type: str
        default: access.yml.j2
      addons_admin_group:
        description:
          - Group of the administrators. The ClusterRoleBinding C(quorate:admins) gives it the role C(cluster-admin).
        type: str
        default: quorate:admins
      addons_flannel_store:
        description:
          - Where flannel stores its subnets. With V(kubernetes) it gets the right to read nodes and to change their status.
        type: str
        choices:
          - kubernetes
          - etcd
      addons_network_files:
        description:
          - Manifests of your own CNI, named as in O(addons_files).
        type: list
        elements: path
        default: []
      addons_network_objects:
        description:
          - Objects of your own CNI, if cluster_network is none. They are applied before the run waits for the nodes.
        type: list
        elements: dict
        default: []
        no_log: true
      addons_network_text:
        description:
          - Objects of your own CNI, as YAML text with any number of documents.
        type: str
        default: ""
        no_log: true
