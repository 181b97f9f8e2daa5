---
- name: Find the etcd leader
  quorate.kubernetes.etcd_info:
    endpoints: "{{ __etcd_other_endpoints }}"
  # With run_once here, all hosts of the play get the answer, even if only one of them includes this file.
  run_once: true
  register: etcd_cluster
