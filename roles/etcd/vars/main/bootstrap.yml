---
# Unique for each bootstrap. So members of an earlier cluster with the same names and addresses cannot join this one.
__etcd_token: "{{ cluster_topology.name }}-{{ cluster_topology.run }}"

# Environment for the first start of a member. Later starts ignore it. The tasks that bootstrap or join set etcd_phase.
__etcd_bootstrap:
  existing:
    ETCD_INITIAL_CLUSTER_STATE: existing
  joining:
    ETCD_INITIAL_CLUSTER_STATE: existing
    ETCD_INITIAL_CLUSTER: "{{ etcd_joining.initial_cluster | default('') }}"
  # Until the member list has the new address. After an interruption, the next run finds this difference.
  moving:
    ETCD_INITIAL_CLUSTER_STATE: existing
    QUORATE_MOVING: "true"
  new:
    ETCD_INITIAL_CLUSTER_STATE: new
    ETCD_INITIAL_CLUSTER_TOKEN: "{{ __etcd_decision.token | default('') }}"
    ETCD_INITIAL_CLUSTER: "{{ cluster_topology[__etcd_this.initial_cluster] }}"

__etcd_is_moving: >-
  {{ ansible_facts.host_observation.lost_address is defined
  or ansible_facts.host_observation.contents.values() | select | select('search', 'QUORATE_MOVING') | list | length > 0 }}
