---
- name: Observe the host
  quorate.kubernetes.host_facts:
    commands: [openssl]
    features: "{{ cluster_topology.hosts[inventory_hostname].requirements.features }}"
    services: [etcd, firewalld]
    probes:
      - "{{ __heal_data }}"
      - "{{ __heal_log }}"
      - /etc/redhat-release
    contents:
      - /etc/etcd/bootstrap.env
      - /etc/kubernetes/kube-apiserver/authorization.yaml
      - /etc/kubernetes/pool-approver/pools.json
      - /etc/firewalld/zones/trusted.xml
      - /sys/fs/selinux/enforce
    etcd_events_directory: "{{ __heal_events if inventory_hostname in cluster_topology.etcd_events_urls else omit }}"
  # Continue without unreachable spares and masters.
  ignore_unreachable: true
