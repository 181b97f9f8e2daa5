---
# For the playbook restore, which has stopped all API servers.
- name: Isolate the master
  ansible.builtin.include_tasks: isolate.yml
  when: "'isolation' in __masters_self.kinds"

- name: Start the API server
  quorate.kubernetes.from_definition:
    part: control_plane
    module: components
    only: "{{ __masters_serving }}"
