---
# Deprecated name of the entry point etcd_status.
- name: Run the entry point etcd_status
  ansible.builtin.import_tasks: etcd_status.yml
