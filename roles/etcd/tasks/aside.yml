---
# Deprecated name of the entry point back_up_data.
- name: Run the entry point back_up_data
  ansible.builtin.import_tasks: back_up_data.yml
