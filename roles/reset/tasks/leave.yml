---
# Deprecated name of the entry point leave_etcd.
- name: Run the entry point leave_etcd
  ansible.builtin.import_tasks: leave_etcd.yml
