---
- name: Check that hosts or members are named
  ansible.builtin.assert:
    that: (__remove_hosts + __remove_members) | length > 0
    fail_msg: |-
      Nothing was changed, because no hosts are named. Usage:
        -e remove_hosts=NAME,NAME    removes hosts
        -e remove_members=NAME,NAME  removes only their etcd members
      This example previews a removal:
        {{ 'remove' | quorate.kubernetes.call('_common/_command.py:format_playbook', '-e remove_hosts=' ~ __remove_example | quote, '--check') }}
    quiet: true
  vars:
    __remove_example: "{{ (groups.get('workers') or groups.all) | last | default('NAME') }}"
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
