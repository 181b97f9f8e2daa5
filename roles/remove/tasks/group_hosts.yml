---
- name: Check that hosts or members are named
  ansible.builtin.assert:
    that: (__remove_hosts + __remove_members) | length > 0
    fail_msg: >-
      Nothing was changed, because no hosts are named. Remove hosts with -e remove_hosts=NAME,NAME. Remove only their etcd members with
      -e remove_members=NAME,NAME.
    quiet: true
  # One answer for all hosts.
  run_once: true

- name: Check that compromised hosts leave the cluster completely
  ansible.builtin.assert:
    that: not remove_compromised | bool or __remove_members | length == 0
    fail_msg: >-
      Nothing was changed. A compromised host has to leave the cluster completely. Name it in remove_hosts, and do not set remove_members.
    quiet: true
  # One answer for all hosts.
  run_once: true

- name: Group the hosts by whether they leave
  ansible.builtin.group_by:
    key: "{{ remove_group }}"
  changed_when: false
