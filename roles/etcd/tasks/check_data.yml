---
- name: Decide which members bootstrap a cluster, keep their data, or join
  quorate.kubernetes.step:
    run: _plan/_etcd/_etcd_bootstrap_step.py
    data: "{{ __etcd_log }}"
    cluster: "{{ cluster_topology.etcd_initial_cluster }}"
    token: "{{ __etcd_token }}"
  # One decision for all members.
  run_once: true
  register: etcd_bootstrap_plan
