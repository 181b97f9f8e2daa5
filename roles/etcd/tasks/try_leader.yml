---
- name: Find the etcd leader
  ansible.builtin.import_tasks: leader.yml
  ignore_errors: true  # noqa: ignore-errors - the order works without a leader
