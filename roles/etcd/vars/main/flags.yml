---
__etcd_flags:
  name: "{{ inventory_hostname }}"
  data-dir: "{{ __etcd_directory }}"
  wal-dir: "{{ __etcd_log if __etcd_log_directory else None }}"
  listen-client-urls: "https://{{ __etcd_self.address }}:{{ __etcd_this.ports.client }},{{ __etcd_this.local }}"
  advertise-client-urls: "https://{{ __etcd_self.address }}:{{ __etcd_this.ports.client }}"
  listen-peer-urls: "{{ __etcd_peer_url }}"
  initial-advertise-peer-urls: "{{ __etcd_peer_url }}"
  # HTTPS needs a client certificate of the CA of etcd, which opens the whole database. So the metrics proxy of this host reads plain HTTP.
  listen-metrics-urls: "{{ 'http' if 'node_metrics' in __etcd_self.kinds else 'https' }}://127.0.0.1:{{ __etcd_this.ports.metrics }}"
  client-cert-auth: true
  cert-file: /etc/etcd/pki/server.crt
  key-file: /etc/etcd/pki/server.key
  trusted-ca-file: /etc/etcd/pki/ca.crt
  peer-client-cert-auth: true
  # The peer port accepts Raft messages without checking users and roles. So it must refuse client certificates of the same CA.
  peer-cert-allowed-cn: etcd-peer
  peer-cert-file: /etc/etcd/pki/peer.crt
  peer-key-file: /etc/etcd/pki/peer.key
  peer-trusted-ca-file: /etc/etcd/pki/ca.crt
  tls-min-version: TLS1.2
  cipher-suites: "{{ cluster_topology.cipher_suites }}"
  quota-backend-bytes: "{{ etcd_quota_bytes }}"
  # Compare the data of the members, at the start and after each compaction.
  feature-gates: {InitialCorruptCheck: true, CompactHashCheck: true}
  strict-reconfig-check: true
