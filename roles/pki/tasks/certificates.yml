---
# Issues the certificates that a host lacks or has to renew, and installs the CA bundles of ../vars/main/trust.yml.
#
# 1. The host creates each key, and sends a signing request: plugins/module_utils/_pki/_apply.py
# 2. The control node signs the request with the CA in pki_directory: plugins/plugin_utils/_define/_certificates_action.py
# 3. The host installs the certificate. Its key has never left it.
#
# A host gets the certificates of all its kinds. ../vars/main/certificates.yml defines them, with their users, names and owners.
# `make docs` writes this table from that file and from the table of components.
#
#   KIND OF HOST        CERTIFICATE                          CA           PATH
#   etcd                etcd server                          etcd         /etc/etcd/pki/server.crt
#   etcd                etcd peer                            etcd         /etc/etcd/pki/peer.crt
#   etcd                etcd operator                        etcd         /etc/etcd/pki/operator.crt
#   master              kube-apiserver serving               kubernetes   /etc/kubernetes/kube-apiserver/serving.crt
#   master              kube-apiserver to etcd               etcd         /etc/kubernetes/kube-apiserver/etcd-client.crt
#   master              kube-apiserver to kubelets           kubernetes   /etc/kubernetes/kube-apiserver/kubelet-client.crt
#   master              kube-apiserver to extension servers  front_proxy  /etc/kubernetes/kube-apiserver/front-proxy-client.crt
#   master              kube-controller-manager              kubernetes   /etc/kubernetes/kube-controller-manager/client.crt
#   master              kube-controller-manager serving      kubernetes   /etc/kubernetes/kube-controller-manager/serving.crt
#   master              kube-scheduler                       kubernetes   /etc/kubernetes/kube-scheduler/client.crt
#   master              kube-scheduler serving               kubernetes   /etc/kubernetes/kube-scheduler/serving.crt
#   node                kubelet                              kubernetes   /etc/kubernetes/kubelet/client.crt
#   node                kubelet serving                      kubernetes   /etc/kubernetes/kubelet/serving.crt
#   kube_proxy          kube-proxy                           kubernetes   /etc/kubernetes/kube-proxy/pki/client.crt
#   node_metrics        metrics-proxy                        kubernetes   /etc/kubernetes/metrics-proxy/serving.crt
#   metrics_server      metrics-server                       kubernetes   /etc/kubernetes/metrics-server/serving.crt
#   pool_approver       pool-approver                        kubernetes   /etc/kubernetes/pool-approver/client.crt
#   flannel_kubernetes  flannel                              kubernetes   /etc/kubernetes/flanneld/client.crt
#   flannel_etcd        flannel to etcd                      etcd         /etc/kubernetes/flanneld/pki/etcd-client.crt
#   network_policy      kube-network-policies                kubernetes   /etc/kubernetes/kube-network-policies/client.crt

- name: Install the certificates of the host
  quorate.kubernetes.from_definition:
    # The arguments of the module are __pki_definition, at the end of ../vars/main/certificates.yml.
    part: certificates
    module: certificates
  register: __pki_installed
