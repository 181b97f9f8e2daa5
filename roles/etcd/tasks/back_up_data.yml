---
- name: Back up the etcd data on the host
  quorate.kubernetes.etcd_member:
    name: "{{ inventory_hostname }}"
    endpoint: ""
    endpoints: "{{ __etcd_other_endpoints }}"
    data_directory: "{{ etcd_data_directory }}"
    log_directory: "{{ etcd_log_directory ~ '/wal' if etcd_log_directory else omit }}"
    clear: true
    state: absent
