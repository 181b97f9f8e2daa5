---
# Deprecated name of the entry point stop_control_plane.
- name: Run the entry point stop_control_plane
  ansible.builtin.import_tasks: stop_control_plane.yml
