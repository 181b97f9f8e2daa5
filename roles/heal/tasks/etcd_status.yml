---
# Ask only the member on this host. Its answer goes through the quorum, so it also shows that this member belongs to the quorum.
- name: Query the member of this host
  quorate.kubernetes.etcd_info:
    required: false
    own_member:
      unit: etcd.service
      directory: "{{ __heal_data | dirname }}"
      log: "{{ __heal_log }}"
  # This task detects dead hosts. The timeout catches hosts that keep the connection open but do not respond.
  ignore_unreachable: true
  # The decision needs failed queries too.
  ignore_errors: true
  timeout: 60
  register: __heal_etcd_info

- name: Query the member of the etcd for Events
  quorate.kubernetes.etcd_info:
    endpoint: https://127.0.0.1:2382
    required: false
    own_member:
      unit: etcd-events.service
      directory: "{{ __heal_events }}"
  # The host may have died since the task before.
  ignore_unreachable: true
  # The other etcd is healed also if this query fails.
  ignore_errors: true
  timeout: 60
  register: __heal_events_info
  when: inventory_hostname in cluster_topology.etcd_events_urls and 'reachable' in __heal_etcd_info
