---
- name: Check that the etcd for Events keeps its quorum
  quorate.kubernetes.etcd_quorum:
    action: remove
    name: "{{ remove_plan.members[0] }}"
    also_leaving: "{{ remove_plan.members[1:] }}"
    endpoint: ""
    endpoints: "{{ cluster_topology.etcd_events_urls.values() | list }}"
    force: "{{ remove_force | bool }}"
  when: cluster_topology.etcd_events_urls | length > 0 and remove_plan.members | length > 0
