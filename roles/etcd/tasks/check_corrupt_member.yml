---
- name: Read the etcd members and alarms
  quorate.kubernetes.etcd_info:
    endpoints: "{{ __etcd_other_endpoints }}"
  register: etcd_alarms

- name: Refuse to remove a member without the alarm CORRUPT
  ansible.builtin.assert:
    # If it is no member any more, an interrupted run has removed it.
    that:
      - etcd_corrupt_member in cluster_topology.etcd
      - __etcd_member_ids | length == 0 or __etcd_member_ids | select('in', __etcd_corrupt_ids) | length > 0
    fail_msg: >-
      etcd_corrupt_member is {{ etcd_corrupt_member }}, but etcd has no alarm CORRUPT for this member, so nothing was changed.
      A member with damaged data has to be down, and within the limit of the run.
      To remove a member for another reason use the playbook remove.
    quiet: true
  vars:
    __etcd_corrupt_ids: "{{ etcd_alarms.alarms | selectattr('alarm', 'equalto', 'CORRUPT') | map(attribute='member') | list }}"
    __etcd_member_ids: "{{ etcd_alarms.members | selectattr('name', 'equalto', etcd_corrupt_member) | map(attribute='id') | list }}"
