---
- name: Update the address of the member
  quorate.kubernetes.etcd_member:
    name: "{{ inventory_hostname }}"
    peer_urls:
      - "{{ __etcd_peer_url }}"
    endpoint: "{{ __etcd_this.local }}"
    endpoints: "{{ __etcd_other_endpoints }}"
    members: "{{ cluster_topology.etcd }}"
