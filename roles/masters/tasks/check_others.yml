---
- name: Wait until all other API servers are ready
  quorate.kubernetes.api_servers_info:
    servers: "{{ __masters_others | dict2items | rejectattr('key', 'in', __masters_previewed) | items2dict }}"
    # Without the members of etcd that check mode has not started, no API server may be ready.
    required: "{{ not (ansible_check_mode and __masters_starting_members) }}"
    wait: "{{ 0 if ansible_check_mode else masters_ready_timeout }}"
  # Starting an API server that is down makes nothing worse, so it needs no check.
  when: __masters_others | length > 0 and __masters_api_server_runs
