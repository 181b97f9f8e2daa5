---
- name: Check that one host is named
  ansible.builtin.assert:
    that: __maintenance_names | length == 1
    fail_msg: >-
      Nothing was changed. Either take a host out with -e maintenance_take_out=NAME, or bring one back with -e maintenance_bring_back=NAME.
    quiet: true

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
