---
- name: Check that one host is named
  ansible.builtin.assert:
    that: __maintenance_names | length == 1
    fail_msg: |-
      Nothing was changed, because the run needs exactly one of these options. Usage:
        -e maintenance_take_out=NAME    drains a host, and leaves it out of all runs
        -e maintenance_bring_back=NAME  ends that
      This example previews the first:
        {{ 'maintenance' | quorate.kubernetes.call('_common/_command.py:format_playbook', '-e maintenance_take_out=' ~ __maintenance_example, '--check') }}
    quiet: true
  vars:
    __maintenance_example: "{{ __maintenance_known | last | default('NAME') | quote }}"

- name: Check that the inventory has the host
  ansible.builtin.assert:
    that: __maintenance_host in __maintenance_known
    fail_msg: >-
      Nothing was changed, because the cluster has no host {{ __maintenance_host }} in its inventory.
      Name one master, worker or etcd node, and run the playbook once for each host.
    quiet: true

- name: Check that the run has no limit
  ansible.builtin.assert:
    that: ansible_limit is not defined
    fail_msg: >-
      Nothing was changed. Leave out --limit: this playbook changes only {{ __maintenance_host }}, but it needs the masters and the etcd members.
    quiet: true
