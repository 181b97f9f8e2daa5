---
# It does not leave the member list. In this order, an interrupted run still finds the unit, and continues.
- name: Stop the member of the etcd for Events, and back up its data
  quorate.kubernetes.etcd_member:
    name: "{{ inventory_hostname }}"
    unit: "{{ __etcd_instances.events.unit }}"
    data_directory: "{{ etcd_events_directory }}"
    state: cleared

- name: Remove its unit
  quorate.kubernetes.components:
    components:
      - name: etcd-events
        state: absent
