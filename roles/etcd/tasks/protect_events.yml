---
# flannel has a client certificate of the same CA on each node. With it, a node could change the members or fill the database.
- name: Admit only the API servers and the operator
  quorate.kubernetes.etcd_access:
    endpoint: "{{ __etcd_instances.events.local }}"
    endpoints: "{{ cluster_topology.etcd_events_urls.values() | list }}"
    users:
      - {name: root, roles: [root]}
      - {name: kube-apiserver, roles: [root]}
    enabled: true
