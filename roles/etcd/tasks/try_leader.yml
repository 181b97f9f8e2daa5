---
- name: Find the leader of etcd
  ansible.builtin.import_tasks: leader.yml
  ignore_errors: true  # noqa: ignore-errors - the order works without a leader
