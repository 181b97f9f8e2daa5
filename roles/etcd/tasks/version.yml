---
# Deprecated name of the entry point downgrade.
- name: Run the entry point downgrade
  ansible.builtin.import_tasks: downgrade.yml
