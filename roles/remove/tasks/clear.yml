---
# Deprecated name of the entry point clear_etcd.
- name: Run the entry point clear_etcd
  ansible.builtin.import_tasks: clear_etcd.yml
