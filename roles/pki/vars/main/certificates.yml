---
# All certificates, by the kind of host.
# Kubernetes and etcd read the user from the common name. Kubernetes reads the groups from the organizations.
# Components of nodes have one user for each node, so that one host can be expelled without the others.
# If you change the user of a certificate, change its path too. Programs reload a changed certificate at once,
# but a later stage gives the new user its rights. With a new path, a program uses the new certificate only after its restart.
# Name the old path as obsolete in the component, and in __pki_former_paths.
__pki_certificates:
  etcd:
    # Also a client certificate, because the gRPC gateway of etcd connects to its own server with it.
    - name: etcd server
      path: /etc/etcd/pki/server.crt
      authority: etcd
      common_name: "{{ __pki_self.name }}"
      dns: ["{{ __pki_self.name }}", localhost]
      addresses: ["{{ __pki_self.address }}", 127.0.0.1]
      usages: [server, client]
      owner: etcd
    # Members accept only this common name from peers (flag peer-cert-allowed-cn), because clients have certificates of the same CA.
    - name: etcd peer
      path: /etc/etcd/pki/peer.crt
      authority: etcd
      common_name: etcd-peer
      dns: ["{{ __pki_self.name }}"]
      addresses: ["{{ __pki_self.address }}"]
      usages: [server, client]
      owner: etcd
    # For health checks, snapshots and etcdctl.
    - name: etcd operator
      path: /etc/etcd/pki/operator.crt
      authority: etcd
      common_name: root
      usages: [client]

  master:
    - name: kube-apiserver serving
      path: /etc/kubernetes/kube-apiserver/serving.crt
      authority: kubernetes
      common_name: kube-apiserver
      dns: "{{ [__pki_self.name] + cluster_topology.api.names }}"
      addresses: "{{ __pki_addresses + cluster_topology.api.addresses }}"
      usages: [server]
      owner: kube-apiserver
    - name: kube-apiserver to etcd
      path: /etc/kubernetes/kube-apiserver/etcd-client.crt
      authority: etcd
      common_name: kube-apiserver
      usages: [client]
      owner: kube-apiserver
    - name: kube-apiserver to kubelets
      path: /etc/kubernetes/kube-apiserver/kubelet-client.crt
      authority: kubernetes
      common_name: kube-apiserver-kubelet-client
      usages: [client]
      owner: kube-apiserver
    - name: kube-apiserver to extension servers
      path: /etc/kubernetes/kube-apiserver/front-proxy-client.crt
      authority: front_proxy
      common_name: front-proxy-client
      usages: [client]
      owner: kube-apiserver
    - name: kube-controller-manager
      path: /etc/kubernetes/kube-controller-manager/client.crt
      authority: kubernetes
      common_name: system:kube-controller-manager
      usages: [client]
      owner: kube-controller-manager
    - name: kube-controller-manager serving
      path: /etc/kubernetes/kube-controller-manager/serving.crt
      authority: kubernetes
      common_name: kube-controller-manager
      dns: [localhost]
      addresses: [127.0.0.1]
      usages: [server]
      owner: kube-controller-manager
    - name: kube-scheduler
      path: /etc/kubernetes/kube-scheduler/client.crt
      authority: kubernetes
      common_name: system:kube-scheduler
      usages: [client]
      owner: kube-scheduler
    - name: kube-scheduler serving
      path: /etc/kubernetes/kube-scheduler/serving.crt
      authority: kubernetes
      common_name: kube-scheduler
      dns: [localhost]
      addresses: [127.0.0.1]
      usages: [server]
      owner: kube-scheduler

  node:
    - name: kubelet
      path: /etc/kubernetes/kubelet/client.crt
      authority: kubernetes
      common_name: "system:node:{{ __pki_self.name }}"
      organizations: [system:nodes]
      usages: [client]
    - name: kubelet serving
      path: /etc/kubernetes/kubelet/serving.crt
      authority: kubernetes
      common_name: "system:node:{{ __pki_self.name }}"
      organizations: [system:nodes]
      dns: ["{{ __pki_self.name }}"]
      addresses: "{{ __pki_addresses }}"
      usages: [server]

  # Nodes, unless cluster_kube_proxy is false.
  kube_proxy:
    - name: kube-proxy
      path: /etc/kubernetes/kube-proxy/pki/client.crt
      authority: kubernetes
      # A common name has at most 64 characters.
      common_name: "{{ 'system:' if __pki_self.name | length <= 46 else '' }}kube-proxy:{{ __pki_self.name }}"
      organizations: [quorate:kube-proxies]
      usages: [client]

  # Hosts where node_metrics is true.
  node_metrics:
    - name: metrics-proxy
      path: /etc/kubernetes/metrics-proxy/serving.crt
      authority: kubernetes
      common_name: metrics-proxy
      dns: ["{{ __pki_self.name }}"]
      addresses: ["{{ __pki_self.address }}"]
      usages: [server]
      owner: haproxy

  # Masters, if addons_metrics_server is true. Its pods read the files in their folder on the host, and load a renewed certificate without a restart.
  metrics_server:
    - name: metrics-server
      path: /etc/kubernetes/metrics-server/serving.crt
      authority: kubernetes
      common_name: metrics-server
      # API servers verify this name.
      dns: [metrics-server.kube-system.svc]
      usages: [server]
      # The user of the container. The host has no name for it.
      owner: "65532"

  # Masters, if the cluster has pools.
  pool_approver:
    - name: pool-approver
      path: /etc/kubernetes/pool-approver/client.crt
      authority: kubernetes
      common_name: quorate:pool-approver
      usages: [client]
      owner: pool-approver

  # Nodes too. flannel_store decides which of the two they get.
  flannel_kubernetes:
    - name: flannel
      path: /etc/kubernetes/flanneld/client.crt
      authority: kubernetes
      common_name: "system:flannel:{{ __pki_self.name }}"
      organizations: [quorate:flannel]
      usages: [client]

  flannel_etcd:
    - name: flannel to etcd
      path: /etc/kubernetes/flanneld/pki/etcd-client.crt
      authority: etcd
      common_name: "flannel-{{ __pki_self.name }}"
      usages: [client]

# Paths that hosts of formats 1 and 2 may have. If you change a path above, add the old one here.
__pki_former_paths:
  - /etc/kubernetes/kube-proxy/client.crt
  - /etc/kubernetes/flanneld/etcd-client.crt

# A host retires each of these that none of its kinds needs. Certificates that users install with the module are not affected.
# flatten evaluates all fields of what it gets, so it gets only the paths.
__pki_paths: >-
  {{ (__pki_table.values() | list + __pki_trust.values() | list) | map('map', attribute='path') | map('list') | flatten + __pki_former_paths }}

__pki_self: "{{ cluster_topology.hosts[inventory_hostname] }}"
__pki_addresses: "{{ [__pki_self.address, __pki_self.address_ipv6] | select | list }}"

# Those of standalone components follow from the table of components.
__pki_table: "{{ __pki_certificates | quorate.kubernetes.call('_define/_standalone.py:with_certificates', node=__pki_self.name) }}"

__pki_kinds: "{{ __pki_self.kinds + (cluster_topology.network.pki_kinds if 'node' in __pki_self.kinds else []) }}"
__pki_own_certificates: "{{ __pki_kinds | select('in', __pki_table) | map('extract', __pki_table) | flatten(levels=1) }}"
__pki_renew: "{{ pki_renew | quorate.kubernetes.as_declared('pki_renew') }}"
__pki_defaults:
  days: "{{ pki_certificate_days }}"
  key_type: "{{ pki_key_type }}"

# The certificates that the host should have, as the module certificates takes them.
__pki_definition:
  certificates: "{{ __pki_own_certificates | map('combine', __pki_defaults) }}"
  trust: "{{ __pki_kinds | select('in', __pki_trust) | map('extract', __pki_trust) | flatten(levels=1) | unique }}"
  retired: "{{ __pki_paths }}"
  pki_directory: "{{ pki_directory }}"
  passphrase: "{{ pki_passphrase }}"
  # The last check of a run asks only whether the host has them. A renewal would be due again at once.
  renew: "{{ [] if __cluster_phase is defined and __cluster_phase == 'verify' else __pki_renew }}"
  renew_only: "{{ __pki_renew_only }}"
  renew_before_days: "{{ 0 if __cluster_phase is defined and __cluster_phase == 'verify' else pki_renew_before_days }}"
