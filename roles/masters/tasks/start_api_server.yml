---
# For the playbook restore, which has stopped all API servers.
- name: Start the API server
  quorate.kubernetes.from_definition:
    part: control_plane
    module: components
    only: "{{ __masters_serving }}"
