---
# What masters have in addition if the cluster has pools.
__masters_pool_flags: "{{ __masters_flags_for_pools if cluster_topology.pools else {'api_server': {}, 'controller_manager': {}} }}"
__masters_flags_for_pools:
  api_server:
    client-ca-file: /etc/kubernetes/kube-apiserver/kubelet-ca.crt
    enable-bootstrap-token-auth: true
    kubelet-certificate-authority: /etc/kubernetes/kube-apiserver/kubelet-ca.crt
  # Only these two signers, which accept nothing but the subject of a node.
  controller_manager:
    cluster-signing-duration: "{{ pools_certificate_days | default(7) | int * 24 }}h"
    cluster-signing-kubelet-client-cert-file: /etc/kubernetes/kube-controller-manager/pool-ca.crt
    cluster-signing-kubelet-client-key-file: /etc/kubernetes/kube-controller-manager/pool-ca.key
    cluster-signing-kubelet-serving-cert-file: /etc/kubernetes/kube-controller-manager/pool-ca.crt
    cluster-signing-kubelet-serving-key-file: /etc/kubernetes/kube-controller-manager/pool-ca.key

# Only API servers get this bundle. A certificate of the CA of pools cannot pose as an API server, and kubelets and etcd refuse it.
__masters_pool_api_server_files:
  - path: /etc/kubernetes/kube-apiserver/kubelet-ca.crt
    content: "{{ ansible_facts.pki_authorities.pools.kubelet_bundle }}"
    owner: kube-apiserver

__masters_pool_controller_manager_files:
  - path: /etc/kubernetes/kube-controller-manager/pool-ca.crt
    content: "{{ ansible_facts.pki_authorities.pools.signer }}"
    owner: kube-controller-manager
  - path: /etc/kubernetes/kube-controller-manager/pool-ca.key
    secret: "{{ lookup('quorate.kubernetes.pki_secret', 'pool_authority_key', **__masters_store) }}"
    mode: "0600"
    owner: kube-controller-manager

__masters_pool_components: "{{ __masters_approver if cluster_topology.pools else __masters_former_approver }}"
__masters_former_approver: "{{ [{'name': 'pool-approver', 'state': 'absent'}] if 'pool-approver' in ansible_facts.host_observation.components else [] }}"

__masters_approver_program: "{{ cluster_topology.binaries.kubernetes | dirname | dirname }}/pool-approver"
__masters_approver:
  - name: pool-approver
    unit_template: "{{ masters_pool_approver_unit_template }}"
    user: pool-approver
    directories:
      - path: /etc/kubernetes/pool-approver
        mode: "0700"
        owner: pool-approver
    files: "{{ __masters_approver_program | quorate.kubernetes.call('_operations/_pools/_program.py:list_approver_files') + [__masters_pool_record] }}"
    watch:
      - /etc/kubernetes/pki/ca.crt

# The next runs compare it with their inventory and their CAs.
__masters_pool_record:
  path: /etc/kubernetes/pool-approver/pools.json
  content: "{{ ansible_facts.pki_authorities.pools.record }}"
  mode: "0600"
  restart: false

# The approver polls these all the time.
__masters_pool_audit_rules:
  - level: None
    users: ["quorate:pool-approver"]
    verbs: [get, list, watch]
  - level: None
    users: ["quorate:pool-approver"]
    resources:
      - group: coordination.k8s.io
        resources: [leases]
