---
# Flags of each component, merged over those of the collection. Set one to null to remove it.
masters_api_server_flags: {}
masters_controller_manager_flags: {}
masters_scheduler_flags: {}

# Value of the flag --controllers: "*" enables all default controllers, "-NAME" disables one.
masters_controllers:
  - "*"

# KubeSchedulerConfiguration, merged over that of the collection.
masters_scheduler_config: {}

# Audit policy (audit.k8s.io/v1), and directory of the audit log.
masters_audit_policy: "{{ __masters_audit_policy }}"
masters_audit_directory: /var/log/kubernetes/kube-apiserver

# AuthenticationConfiguration, merged over that of the collection. By default anonymous requests may only read /livez, /readyz and /healthz.
masters_authentication_config: {}

# Admission plugins to enable in addition to NodeRestriction, DenyServiceExternalIPs and EventRateLimit.
masters_admission_plugins: []

# Configuration of admission plugins by the name of the plugin, merged over that of the collection.
masters_admission_config: {}

# Pod Security level that every namespace enforces unless its labels say otherwise: privileged, baseline or restricted.
masters_pod_security_level: baseline

# Namespaces that accept any pod. Network plugins, storage drivers and other node agents in kube-system need access to the host.
masters_pod_security_exempt_namespaces:
  - kube-system

# Resources that are encrypted in etcd. A change applies to new objects. For existing ones, see roles/rotate/README.md#change-which-resources-are-encrypted.
masters_encrypted_resources:
  - secrets

# Whether they are encrypted when they are written. API servers can read encrypted objects in any case.
masters_encryption: true

# Templates of the units.
masters_api_server_unit_template: kube-apiserver.service.j2
masters_controller_manager_unit_template: kube-controller-manager.service.j2
masters_scheduler_unit_template: kube-scheduler.service.j2
masters_pool_approver_unit_template: pool-approver.service.j2

# Template of the configuration of the load balancer between the API server and etcd. See cluster_etcd_preference.
masters_etcd_balancer_config_template: etcd-load-balancer.cfg.j2

# Template of the unit of this load balancer.
masters_etcd_balancer_unit_template: etcd-load-balancer.service.j2

# Template of the unit that restarts the API server before its loopback certificate expires.
masters_loopback_unit_template: loopback-certificate.service.j2

# How long an API server still serves requests while it shuts down. Every load balancer has to notice it in this time, so it is longer than
# load_balancer_check_interval.
masters_shutdown_delay: "{{ cluster_topology.by_size.masters_shutdown_delay }}"

# Seconds to wait for each component to become ready.
masters_ready_timeout: 90

# PKI directory on the control node, and the passphrase of its keys. By default those of the role pki.
masters_pki_directory: "{{ pki_directory | default(cluster_topology.directory ~ '/pki') }}"
masters_pki_passphrase: "{{ pki_passphrase | default('') }}"

# No settings: the playbooks of the collection pass these parameters to the role.
__masters_planned_bans: []  # the lines that this run adds to expelled_hosts.txt
__masters_outside: []  # the masters that get them although the limit leaves them out
__masters_ends_adoption: false  # whether a rollback to kubeadm is ruled out. In check mode, the hosts do not show that
