---
# The tasks of this role work on the etcd of the objects. With `__etcd_instance: events` they work on the etcd for Events.
__etcd_is_events: "{{ __etcd_instance == 'events' }}"
__etcd_this: "{{ __etcd_instances[__etcd_instance] }}"
__etcd_instances:
  objects:
    unit: etcd.service
    part: etcd
    ports: {client: 2379, peer: 2380, metrics: 2381}
    local: https://127.0.0.1:2379
    # Fields of the observation, of the topology, and of the plan.
    observed: etcd
    urls: etcd_urls
    initial_cluster: etcd_initial_cluster
    started: changes.start_etcd
    joining: order.join_etcd.hosts
    rejoining: rejoin.etcd
  events:
    unit: etcd-events.service
    part: events
    ports: {client: 2382, peer: 2383, metrics: 2384}
    local: https://127.0.0.1:2382
    observed: etcd_events
    urls: etcd_events_urls
    initial_cluster: etcd_events_initial_cluster
    started: changes.start_events
    joining: order.join_events.hosts
    rejoining: rejoin.events

__etcd_directory: "{{ etcd_events_directory if __etcd_is_events else etcd_data_directory }}"
__etcd_log_directory: "{{ '' if __etcd_is_events else etcd_log_directory }}"
__etcd_peer_url: "https://{{ __etcd_self.address }}:{{ __etcd_this.ports.peer }}"

# Addresses that the inventory sets are those of the etcd of the objects.
__etcd_flags_but_urls: "{{ etcd_flags | quorate.kubernetes.as_mapping | dict2items | rejectattr('key', 'search', '-urls$') | items2dict }}"
