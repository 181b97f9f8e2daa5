---
- name: Decide which members bootstrap a cluster, keep their data, or join
  quorate.kubernetes.etcd_bootstrap:
    data: "{{ __etcd_log }}"
    cluster: "{{ __etcd_initial_cluster }}"
    token: "{{ __etcd_token }}"
  # One decision for all members.
  run_once: true
  register: etcd_bootstrap_plan

- name: Compare the member with its definition
  quorate.kubernetes.component_plan:
    components: "{{ __etcd_components }}"
    group: etcd
    groups:
      - "{{ 'etcd_returning' if __etcd_decision.returns else '' }}"
      - "{{ 'etcd_flannel' if etcd_flannel else '' }}"
      - "{{ 'etcd_options' if __etcd_only and __etcd_options else '' }}"
      - "{{ 'etcd_snapshot_timer' if etcd_snapshot_schedule | length > 0 or __etcd_snapshot_observed | select | length > 0 else '' }}"
    action: "{{ __etcd_decision.action if __etcd_decision.action in ['bootstrap', 'join'] else omit }}"
  vars:
    __etcd_decision: "{{ etcd_bootstrap_plan.hosts[inventory_hostname] }}"
    # On nodes, the role workers applies the optional components.
    __etcd_only: "{{ 'node' not in __etcd_self.kinds }}"
    # A dedicated host has no other kinds than its options. It may still run a component of an option that was turned off.
    __etcd_options: >-
      {{ (__etcd_self.kinds + ansible_facts.host_observation.components | select('in', cluster_topology.components) | list) |
      reject('in', ['etcd', 'etcd_spare']) | list }}
  changed_when: false
  register: etcd_plan
