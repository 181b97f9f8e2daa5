---
- name: Query the remaining etcd members
  quorate.kubernetes.etcd_info:
    endpoints: "{{ cluster_topology.etcd_urls.values() | list }}"
    wait: 10
  register: remove_etcd
