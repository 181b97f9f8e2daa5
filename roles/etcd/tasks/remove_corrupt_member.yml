---
- name: Check that the member is corrupt
  ansible.builtin.import_tasks: check_corrupt_member.yml

- name: Remove the member
  quorate.kubernetes.etcd_member:
    name: "{{ etcd_corrupt_member }}"
    endpoints: "{{ __etcd_other_endpoints }}"
    state: absent
