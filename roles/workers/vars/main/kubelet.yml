---
# Labels that a kubelet may set on its own node. The role addons sets the others through the API.
__workers_node_labels: "{{ __workers_location | dict2items | selectattr('value') | items2dict }}"
__workers_location: "{{ {'topology.kubernetes.io/zone': __workers_self.zone, 'topology.kubernetes.io/region': __workers_self.region} }}"

__workers_kubelet_flags:
  cloud-provider: "{{ 'external' if cluster_topology.has_cloud_provider else '' }}"
  config: /etc/kubernetes/kubelet/config.yaml
  hostname-override: "{{ __workers_self.name }}"
  kubeconfig: /etc/kubernetes/kubelet/kubeconfig
  node-ip: "{{ [__workers_self.address, __workers_self.address_ipv6] | select | join(',') }}"
  node-labels: "{{ __workers_node_labels }}"

# They win over registerWithTaints of the user, so that no master registers without its taint.
__workers_kubelet_taints: >-
  {{ {'registerWithTaints': __workers_self.taints | quorate.kubernetes.call('_define/_taints.py:convert')} if __workers_self.taints else {} }}

__workers_has_own_resolver: "{{ workers_drop_wildcard_search | bool and ansible_facts.host_observation.system.resolver.without_wildcards | length > 0 }}"
__workers_resolver_file:
  path: /etc/kubernetes/kubelet/resolv.conf
  content: "{{ ansible_facts.host_observation.system.resolver.without_wildcards }}"
  # kubelet reads it for each new pod.
  restart: false

# With this feature, kubectl exec fails on nodes with Docker: https://github.com/Mirantis/cri-dockerd/issues/569. Older releases do not have it.
__workers_kubelet_docker_config: "{{ {'featureGates': {'ExtendWebSocketsToKubelet': false}} if __workers_breaks_exec else {} }}"
__workers_breaks_exec: "{{ container_runtime_name == 'docker' and cluster_topology.versions.kubernetes is version('1.36', '>=') }}"

__workers_kubelet_config:
  apiVersion: kubelet.config.k8s.io/v1beta1
  kind: KubeletConfiguration
  authentication:
    anonymous:
      enabled: false
    webhook:
      enabled: true
    x509:
      clientCAFile: /etc/kubernetes/pki/ca.crt
  authorization:
    mode: Webhook
  cgroupDriver: systemd
  clusterDNS:
    - "{{ cluster_topology.services.dns }}"
  clusterDomain: "{{ cluster_topology.domain }}"
  containerRuntimeEndpoint: "unix://{{ container_runtime_socket }}"
  makeIPTablesUtilChains: true
  podPidsLimit: 4096
  readOnlyPort: 0
  # /etc/resolv.conf may name a resolver on the loopback address, which pods cannot reach.
  resolvConf: "{{ __workers_resolver_file.path if __workers_has_own_resolver else ansible_facts.host_observation.system.resolver.path }}"
  seccompDefault: true
  tlsCertFile: /etc/kubernetes/kubelet/serving.crt
  tlsPrivateKeyFile: /etc/kubernetes/kubelet/serving.key
  tlsMinVersion: VersionTLS12
  tlsCipherSuites: "{{ cluster_topology.cipher_suites }}"

# Without this key, kubelet turns off each threshold that evictionHard does not name.
__workers_kubelet_eviction_config: "{{ {'mergeDefaultEvictionSettings': true} if __workers_merges_eviction else {} }}"
__workers_merges_eviction: >-
  {{ cluster_topology.scale.merged_eviction and __workers_kubelet_given.get('evictionHard') is truthy }}
