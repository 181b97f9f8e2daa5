---
# Deprecated name of the entry point choose_spares.
- name: Run the entry point choose_spares
  ansible.builtin.import_tasks: choose_spares.yml
