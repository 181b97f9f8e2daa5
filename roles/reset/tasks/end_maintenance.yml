---
# Otherwise the next cluster would be built without these hosts.
- name: Forget which hosts were out for maintenance
  quorate.kubernetes.step:
    run: _plan/_maintenance/_maintenance_record_step.py
    hosts: "{{ cluster_topology.maintenance | list }}"
    state: absent
    store: false
  when: __reset_staying | length == 0 and cluster_topology.maintenance | length > 0
