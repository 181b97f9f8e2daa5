---
# Deprecated name of the entry point restart_api_server.
- name: Run the entry point restart_api_server
  ansible.builtin.import_tasks: restart_api_server.yml
