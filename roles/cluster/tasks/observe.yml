---
- name: Observe the host
  quorate.kubernetes.host_facts:
    commands: >-
      {{ (['conntrack', 'haproxy', 'ipset', 'iptables', 'mount', 'nft', 'openssl']
      + (node_packages | default({}) | quorate.kubernetes.as_mapping | list)) | unique }}
    features: "{{ cluster_topology.hosts[inventory_hostname].requirements.features }}"
    modules: "{{ cluster_topology.hosts[inventory_hostname].expects.modules }}"
    programs_directory: "{{ cluster_topology.binaries.kubernetes | dirname | dirname }}"
    services: "{{ cluster_topology.components + ['firewalld'] }}"
    probes:
      # A member without a write-ahead log has no data, even if etcd has created other files there.
      - "{{ (etcd_log_directory | default('', true) or etcd_data_directory | default('/var/lib/etcd') ~ '/member') ~ '/wal' }}"
      - /etc/NetworkManager
      - /etc/redhat-release
    contents:
      - /etc/etcd/bootstrap.env
      - /etc/kubernetes/cluster.json
      - /etc/kubernetes/kube-apiserver/authorization.yaml
      - /etc/kubernetes/flanneld/net-conf.json
      - /etc/kubernetes/pool-approver/pools.json
      - /etc/firewalld/zones/trusted.xml
      - /etc/ufw/user.rules
      - /sys/fs/selinux/enforce
    node:
      name: "{{ cluster_topology.hosts[inventory_hostname].name }}"
      server: "{{ cluster_topology.api.local if 'node' in cluster_topology.hosts[inventory_hostname].kinds else '' }}"
    objects_server: >-
      {{ 'https://127.0.0.1:' ~ cluster_topology.api.port if 'master' in cluster_topology.hosts[inventory_hostname].kinds else omit }}
    etcd_directory: >-
      {{ (etcd_data_directory | default('/var/lib/etcd')) if 'etcd' in cluster_topology.hosts[inventory_hostname].kinds else omit }}
    etcd_log_directory: "{{ etcd_log_directory ~ '/wal' if etcd_log_directory | default('') else omit }}"
    # The playbook reboot sets it.
    reboot: "{{ __observe_reboot | default(false) }}"
    join_groups: false
