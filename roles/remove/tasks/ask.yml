---
# Deprecated name of the entry point etcd_members.
- name: Run the entry point etcd_members
  ansible.builtin.import_tasks: etcd_members.yml
