---
# Those tasks of change_api_server.yml that have something to tell in check mode.
- name: Ask whether this API server is ready
  ansible.builtin.import_tasks: ask_own_api_server.yml

- name: Check that all other API servers are ready
  ansible.builtin.import_tasks: check_others.yml
  when: __masters_interrupts_api

- name: Restart the API server
  quorate.kubernetes.from_definition:
    part: control_plane
    module: components
    only: "{{ __masters_serving }}"
