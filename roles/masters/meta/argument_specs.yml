---
argument_specs:
  main:
    short_description: Cannot run alone. Use the playbook site to run API server, controller manager and scheduler
    version_added: 1.0.0
    author: quorate.kubernetes contributors (@quorate)
    description:
      - Runs the units C(kube-apiserver), C(kube-controller-manager) and C(kube-scheduler), each as its own user.
      - Masters restart one at a time, because these steps have the key C(each) in C(playbooks/files/steps.yml).
      - The module C(api_servers_info) waits until the other API servers are ready. C(components) then restarts the unit, and waits until it is ready.
      - The role workers restarts kubelet and the other components of their nodes, also one master at a time.
      - Needs the facts C(cluster_topology) and C(host_observation), and the certificates of the role pki.
  inventory:
    short_description: No tasks. Lists the variables to set in the inventory
    description:
      - The playbooks validate them before they contact a host. This entry point has no tasks.
    options:
      masters_api_server_flags:
        description:
          - API server flags by name. They are merged over those of the collection.
          - Set one to null to remove it.
        type: dict
        default: {}
      masters_controller_manager_flags:
        description:
          - Flags of the controller manager, as in O(masters_api_server_flags).
        type: dict
        default: {}
      masters_scheduler_flags:
        description:
          - Flags of the scheduler, as in O(masters_api_server_flags).
        type: dict
        default: {}
      masters_controllers:
        description:
          - Value of the flag C(--controllers).
          - C(*) enables all default controllers, C(-NAME) disables one.
        type: list
        elements: str
        default:
          - '*'
      masters_scheduler_config:
        description:
          - C(KubeSchedulerConfiguration), merged over that of the collection.
        type: dict
        default: {}
      masters_audit_policy:
        description:
          - Audit policy, a C(Policy) of C(audit.k8s.io/v1). It replaces that of the collection.
          - By default metadata is logged, without request and response bodies.
        type: dict
      masters_audit_directory:
        description:
          - Directory of the audit log.
        type: path
        default: /var/log/kubernetes/kube-apiserver
      masters_authentication_config:
        description:
          - C(AuthenticationConfiguration), merged over that of the collection.
          - By default anonymous requests may only read C(/livez), C(/readyz) and C(/healthz).
        type: dict
        default: {}
      masters_admission_plugins:
        description:
          - Admission plugins to enable in addition to C(NodeRestriction), C(DenyServiceExternalIPs) and C(EventRateLimit).
          - To disable one of these three, set the flag C(enable-admission-plugins) in O(masters_api_server_flags). It replaces the whole list.
        type: list
        elements: str
        default: []
      masters_admission_config:
        description:
          - Configuration of admission plugins by the name of the plugin. It is merged over that of the collection for C(PodSecurity) and C(EventRateLimit).
        type: dict
        default: {}
      masters_pod_security_level:
        description:
          - Pod Security level that every namespace enforces unless its label C(pod-security.kubernetes.io/enforce) says otherwise.
        type: str
        choices:
          - privileged
          - baseline
          - restricted
        default: baseline
      masters_pod_security_exempt_namespaces:
        description:
          - Namespaces that accept any pod, whatever their labels say.
          - Network plugins, storage drivers and other node agents in C(kube-system) need access to the host. Users who may create pods there already control
            the cluster.
        type: list
        elements: str
        default:
          - kube-system
      masters_encrypted_resources:
        description:
          - Resources that are encrypted in etcd. A change applies to new objects. The playbook C(rotate_keys) encrypts or decrypts existing ones.
        type: list
        elements: str
        default:
          - secrets
      masters_encryption:
        description:
          - Whether O(masters_encrypted_resources) are encrypted when they are written. API servers can read encrypted objects in any case.
        type: bool
        default: true
      masters_api_server_unit_template:
        description:
          - Template of the API server unit. It is a file name in C(templates) of the role, or a path of your own.
        type: str
        default: kube-apiserver.service.j2
      masters_controller_manager_unit_template:
        description:
          - Template of the unit of the controller manager.
        type: str
        default: kube-controller-manager.service.j2
      masters_pool_approver_unit_template:
        description: Template of the unit of the approver, which masters run if the cluster has pools.
        type: str
        default: pool-approver.service.j2
      masters_scheduler_unit_template:
        description:
          - Template of the unit of the scheduler.
        type: str
        default: kube-scheduler.service.j2
      masters_shutdown_delay:
        description:
          - How long an API server still serves requests while it shuts down. Every load balancer has to notice it in this time.
          - It has to be longer than C(load_balancer_check_interval). By default V(3s), and more in large clusters.
        type: str
      masters_ready_timeout:
        description:
          - Seconds to wait for each component to become ready.
        type: int
        default: 90
      masters_pki_directory:
        description:
          - PKI directory on the control node.
          - By default that of the role pki.
        type: str
      masters_pki_passphrase:
        description:
          - Passphrase of the keys in O(masters_pki_directory).
          - By default that of the role pki.
        type: str
        no_log: true
      masters_etcd_balancer_config_template:
        description:
          - Template of the configuration of the load balancer between the API server and etcd. See cluster_etcd_preference.
        type: str
        default: etcd-load-balancer.cfg.j2
      masters_etcd_balancer_unit_template:
        description:
          - Template of the unit of this load balancer.
        type: str
        default: etcd-load-balancer.service.j2
      masters_loopback_unit_template:
        description:
          - Template of the unit that restarts the API server before its loopback certificate expires.
        type: str
        default: loopback-certificate.service.j2
