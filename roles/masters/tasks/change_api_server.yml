---
# One master at a time runs this file, because its step has the key "each" in playbooks/files/steps.yml.
# The next one begins only after this API server is ready again. If it does not become ready, the run stops.
- name: Ask whether this API server is ready
  ansible.builtin.import_tasks: ask_own_api_server.yml

- name: Wait until all other API servers are ready
  ansible.builtin.import_tasks: wait_for_others.yml
  when: __masters_interrupts_api

# On the host, plugins/module_utils/_components/_apply.py writes the unit and its files, and restarts the component.
- name: Restart the API server
  quorate.kubernetes.from_definition:
    part: control_plane
    module: components
    only: "{{ __masters_serving }}"
