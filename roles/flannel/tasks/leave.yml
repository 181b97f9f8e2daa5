---
- name: Delete the etcd users of flannel on hosts that leave
  quorate.kubernetes.etcd_access:
    endpoints: "{{ cluster_topology.etcd_urls.values() | list }}"
    users:
      - {name: "flannel-{{ item | quorate.kubernetes.node_name }}", state: absent}
      # Earlier versions had one user for all nodes.
      - {name: flannel, state: absent}
  loop: "{{ __network_leaving }}"
