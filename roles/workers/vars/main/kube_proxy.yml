---
__workers_kube_proxy_flags:
  config: /etc/kubernetes/kube-proxy/config.yaml

__workers_kube_proxy_config:
  apiVersion: kubeproxy.config.k8s.io/v1alpha1
  kind: KubeProxyConfiguration
  clientConnection:
    kubeconfig: /etc/kubernetes/kube-proxy/kubeconfig
  clusterCIDR: "{{ cluster_topology.network.pods | join(',') }}"
  # Only on localhost, because it is plain HTTP. If an external load balancer checks it, change it in workers_kube_proxy_config.
  healthzBindAddress: 127.0.0.1:10256
  hostnameOverride: "{{ __workers_self.name }}"
  metricsBindAddress: 127.0.0.1:10249
  mode: "{{ cluster_topology.network.proxy_mode if workers_kube_proxy_mode == 'auto' else workers_kube_proxy_mode }}"
