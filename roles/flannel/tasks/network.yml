---
# Without users and roles, every client certificate of etcd could read every Secret.
- name: Limit flannel to its own keys
  quorate.kubernetes.etcd_access:
    endpoints: "{{ cluster_topology.etcd_urls.values() | list }}"
    roles:
      - name: flannel
        permissions:
          - prefix: "{{ flannel_etcd_prefix }}/"
    users: "{{ __flannel_etcd_users | dict2items(key_name='name', value_name='roles') }}"
    enabled: true

- name: Store the network configuration
  quorate.kubernetes.flannel_network:
    endpoints: "{{ cluster_topology.etcd_urls.values() | list }}"
    prefix: "{{ flannel_etcd_prefix }}"
    config: "{{ flannel_configuration }}"
    new_nodes: "{{ __flannel_new_addresses if cluster_topology.network.pods[1:] else [] }}"
