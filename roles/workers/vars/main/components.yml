---
__workers_self: "{{ cluster_topology.hosts[inventory_hostname] }}"

__workers_observed_masters: "{{ cluster_topology.masters | select('in', lookup('quorate.kubernetes.plan', 'survey.hosts')) }}"
__workers_unobserved_masters: "{{ cluster_topology.api.servers | dict2items | rejectattr('key', 'in', __workers_observed_masters) | items2dict }}"

# The step in the order of the run that restarts or reboots this node.
__workers_step: "{{ lookup('quorate.kubernetes.plan', 'order.node_steps', inventory_hostname) }}"

__workers_definition:
  components: "{{ __workers_components }}"

# Each component may need the ones before it.
__workers_components: "{{ __workers_parts | flatten(levels=1) }}"
__workers_parts:
  - "{{ node_components }}"
  - "{{ container_runtime_components }}"
  - "{{ load_balancer_components if cluster_topology.api.balanced else [] }}"
  - "{{ load_balancer_virtual_components if 'master' in __workers_self.kinds else [] }}"
  # Before kubelet, whose start may wait for the policy engine.
  - "{{ node_standalone_components }}"
  - "{{ [] if cluster_topology.network.is_own else flannel_components }}"
  - "{{ __workers_kubelet_components + ([] if 'own_proxy' in __workers_self.kinds else __workers_proxy_components) }}"
  - "{{ monitoring_components }}"
  - "{{ log_shipper_components }}"
  - "{{ __workers_former_components }}"

# Removed last, after the components that used it have new settings.
__workers_former_components: "{{ [] if cluster_topology.api.balanced else [{'name': 'api-load-balancer', 'state': 'absent'}] }}"

__workers_kubelet_settings: >-
  {{ __workers_kubelet_config | quorate.kubernetes.merge_settings(__workers_kubelet_docker_config, __workers_kubelet_protection,
  __workers_kubelet_eviction_config, __workers_kubelet_given, __workers_kubelet_taints) }}
__workers_kubelet_given: "{{ workers_kubelet_config | quorate.kubernetes.as_declared('workers_kubelet_config') }}"

__workers_kube_proxy_settings: >-
  {{ __workers_kube_proxy_config | quorate.kubernetes.merge_settings(workers_kube_proxy_config | quorate.kubernetes.as_declared('workers_kube_proxy_config')) }}
__workers_kubelet_kubeconfig: >-
  {{ cluster_topology.api.local | quorate.kubernetes.kubeconfig(user='kubelet', directory='/etc/kubernetes/kubelet') }}
__workers_kube_proxy_kubeconfig: >-
  {{ cluster_topology.api.local | quorate.kubernetes.kubeconfig(user='kube-proxy', directory='/etc/kubernetes/kube-proxy/pki') }}

__workers_kubelet_components:
  - name: kubelet
    unit_template: "{{ workers_kubelet_unit_template }}"
    data_directories: [/var/lib/kubelet, /var/log/pods]
    directories:
      - path: /etc/kubernetes/kubelet
        mode: "0700"
      - path: /var/lib/kubelet
        mode: "0750"
    files: "{{ __workers_kubelet_files + __workers_shutdown_files + ([__workers_resolver_file] if __workers_has_own_resolver else []) }}"
    watch:
      - /etc/kubernetes/pki/ca.crt
    ready:
      url: http://127.0.0.1:10248/healthz
      # healthz of kubelet does not show whether the node is ready.
      object: "{{ cluster_topology.api.local }}/api/v1/nodes/{{ __workers_self.name }}"
      # A CNI of the user runs in pods, which come later.
      needs_network: "{{ not cluster_topology.network.is_own }}"
      ca: /etc/kubernetes/pki/ca.crt
      certificate: /etc/kubernetes/kubelet/client.crt
      key: /etc/kubernetes/kubelet/client.key
      paths: "{{ [workers_network_ready_path] | select | list }}"
      timeout: "{{ workers_ready_timeout }}"

__workers_kubelet_files:
  # The next runs compare it with the inventory. See the step preflight.
  - path: /etc/kubernetes/cluster.json
    content: "{{ cluster_topology.fixed_settings | to_nice_json(indent=2) }}"
    mode: "0600"
    restart: false
  - path: /etc/systemd/system/system.slice.d/00-kubernetes.conf
    template: "{{ workers_system_slice_template }}"
    restart: false
  - path: /etc/kubernetes/kubelet/config.yaml
    content: "{{ __workers_kubelet_settings | to_nice_yaml(indent=2) }}"
    mode: "0600"
  - path: /etc/kubernetes/kubelet/kubeconfig
    content: "{{ __workers_kubelet_kubeconfig | to_nice_yaml(indent=2) }}"
    mode: "0600"
  - "{{ __container_runtime_crictl_file }}"

__workers_proxy_components:
  - name: kube-proxy
    unit_template: "{{ workers_kube_proxy_unit_template }}"
    directories:
      - path: /etc/kubernetes/kube-proxy
        mode: "0700"
    files:
      - path: /etc/kubernetes/kube-proxy/config.yaml
        content: "{{ __workers_kube_proxy_settings | to_nice_yaml(indent=2) }}"
        mode: "0600"
      - path: /etc/kubernetes/kube-proxy/kubeconfig
        content: "{{ __workers_kube_proxy_kubeconfig | to_nice_yaml(indent=2) }}"
        mode: "0600"
    watch:
      - /etc/kubernetes/pki/ca.crt
    # Earlier versions had one certificate for all nodes.
    obsolete: [/etc/kubernetes/kube-proxy/client.crt, /etc/kubernetes/kube-proxy/client.key]
    ready:
      url: http://127.0.0.1:10256/healthz
      timeout: "{{ workers_ready_timeout }}"
