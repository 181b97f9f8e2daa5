---
__masters_tls_flags:
  tls-min-version: VersionTLS12
  tls-cipher-suites: "{{ cluster_topology.cipher_suites }}"
  profiling: false

__masters_api_server_flags:
  admission-control-config-file: /etc/kubernetes/kube-apiserver/admission.yaml
  advertise-address: "{{ __masters_self.address }}"
  allow-privileged: true
  api-audiences: "https://kubernetes.default.svc.{{ cluster_topology.domain }}"
  audit-log-path: "{{ masters_audit_directory }}/audit.log"
  audit-log-maxage: 30
  audit-log-maxbackup: 10
  audit-log-maxsize: 100
  audit-policy-file: /etc/kubernetes/kube-apiserver/audit-policy.yaml
  authentication-config: /etc/kubernetes/kube-apiserver/authentication.yaml
  authorization-config: /etc/kubernetes/kube-apiserver/authorization.yaml
  bind-address: 0.0.0.0
  client-ca-file: /etc/kubernetes/pki/ca.crt
  enable-admission-plugins: "{{ (__masters_admission_plugins + masters_admission_plugins | quorate.kubernetes.as_list) | unique }}"
  encryption-provider-config: /etc/kubernetes/kube-apiserver/encryption.yaml
  encryption-provider-config-automatic-reload: true
  etcd-cafile: /etc/kubernetes/pki/etcd-ca.crt
  etcd-certfile: /etc/kubernetes/kube-apiserver/etcd-client.crt
  etcd-keyfile: /etc/kubernetes/kube-apiserver/etcd-client.key
  etcd-servers: "{{ ['https://127.0.0.1:7379'] if 'etcd_balancer' in __masters_self.kinds else cluster_topology.etcd_urls.values() | list }}"
  etcd-servers-overrides: "{{ '/events#' ~ __masters_events_servers if cluster_topology.etcd_events_urls else None }}"
  kubelet-certificate-authority: /etc/kubernetes/pki/ca.crt
  kubelet-client-certificate: /etc/kubernetes/kube-apiserver/kubelet-client.crt
  kubelet-client-key: /etc/kubernetes/kube-apiserver/kubelet-client.key
  kubelet-preferred-address-types: [InternalIP, Hostname]
  proxy-client-cert-file: /etc/kubernetes/kube-apiserver/front-proxy-client.crt
  proxy-client-key-file: /etc/kubernetes/kube-apiserver/front-proxy-client.key
  requestheader-allowed-names: front-proxy-client
  requestheader-client-ca-file: /etc/kubernetes/pki/front-proxy-ca.crt
  requestheader-extra-headers-prefix: X-Remote-Extra-
  requestheader-group-headers: X-Remote-Group
  requestheader-username-headers: X-Remote-User
  secure-port: "{{ cluster_topology.api.port }}"
  service-account-extend-token-expiration: false
  service-account-issuer: "https://kubernetes.default.svc.{{ cluster_topology.domain }}"
  service-account-key-file: /etc/kubernetes/kube-apiserver/service-account.pub
  service-account-lookup: true
  service-account-signing-key-file: /etc/kubernetes/kube-apiserver/service-account.key
  service-cluster-ip-range: "{{ cluster_topology.network.services | join(',') }}"
  # Without these, open watches delay the shutdown by a minute.
  shutdown-delay-duration: "{{ masters_shutdown_delay }}"
  shutdown-send-retry-after: true
  shutdown-watch-termination-grace-period: 2s
  tls-cert-file: /etc/kubernetes/kube-apiserver/serving.crt
  tls-private-key-file: /etc/kubernetes/kube-apiserver/serving.key

# Earlier versions have joined a list of issuers with commas, and so made one issuer of it. Its tokens stay valid until the list changes.
__masters_joined_issuer: "{{ cluster_topology.api.token_issuers | join(',') }}"
__masters_joined_issuer_flags: >-
  {{ {'service-account-issuer': cluster_topology.api.token_issuers + [__masters_joined_issuer]} if cluster_topology.api.token_issuers | length > 1
  and __masters_joined_issuer in ansible_facts.host_observation.token_issuers | default([]) else {} }}

# Controllers use only the API server of their own host. Its restart takes up to ten seconds on a small machine.
# With these values, a leader keeps its lease during the restart. With the defaults of Kubernetes (15 s and 10 s), it would lose it in each upgrade.
__masters_lease: {duration: 20s, renewal: 15s}

__masters_controller_manager_flags:
  allocate-node-cidrs: true
  authentication-kubeconfig: /etc/kubernetes/kube-controller-manager/kubeconfig
  authorization-kubeconfig: /etc/kubernetes/kube-controller-manager/kubeconfig
  bind-address: 127.0.0.1
  client-ca-file: /etc/kubernetes/pki/ca.crt
  cloud-provider: "{{ 'external' if cluster_topology.has_cloud_provider else '' }}"
  cluster-cidr: "{{ cluster_topology.network.pods | join(',') }}"
  cluster-name: "{{ cluster_topology.name }}"
  controllers: "{{ masters_controllers | quorate.kubernetes.as_list }}"
  kubeconfig: /etc/kubernetes/kube-controller-manager/kubeconfig
  leader-elect: true
  leader-elect-lease-duration: "{{ __masters_lease.duration }}"
  leader-elect-renew-deadline: "{{ __masters_lease.renewal }}"
  requestheader-client-ca-file: /etc/kubernetes/pki/front-proxy-ca.crt
  # Pods get this file. Programs that use OpenSSL need the whole chain.
  root-ca-file: /etc/kubernetes/pki/ca-chain.crt
  service-account-private-key-file: /etc/kubernetes/kube-controller-manager/service-account.key
  service-cluster-ip-range: "{{ cluster_topology.network.services | join(',') }}"
  tls-cert-file: /etc/kubernetes/kube-controller-manager/serving.crt
  tls-private-key-file: /etc/kubernetes/kube-controller-manager/serving.key
  use-service-account-credentials: true

__masters_scheduler_flags:
  authentication-kubeconfig: /etc/kubernetes/kube-scheduler/kubeconfig
  authorization-kubeconfig: /etc/kubernetes/kube-scheduler/kubeconfig
  bind-address: 127.0.0.1
  client-ca-file: /etc/kubernetes/pki/ca.crt
  config: /etc/kubernetes/kube-scheduler/config.yaml
  requestheader-client-ca-file: /etc/kubernetes/pki/front-proxy-ca.crt
  tls-cert-file: /etc/kubernetes/kube-scheduler/serving.crt
  tls-private-key-file: /etc/kubernetes/kube-scheduler/serving.key

__masters_scheduler_settings: >-
  {{ __masters_scheduler_config | quorate.kubernetes.merge_settings(cluster_topology.by_size.masters_scheduler_config,
  masters_scheduler_config | quorate.kubernetes.as_declared('masters_scheduler_config')) }}

__masters_scheduler_config:
  apiVersion: kubescheduler.config.k8s.io/v1
  kind: KubeSchedulerConfiguration
  # With a configuration file the flag --profiling is ignored.
  enableProfiling: false
  clientConnection:
    kubeconfig: /etc/kubernetes/kube-scheduler/kubeconfig
  leaderElection:
    leaderElect: true
    leaseDuration: "{{ __masters_lease.duration }}"
    renewDeadline: "{{ __masters_lease.renewal }}"
