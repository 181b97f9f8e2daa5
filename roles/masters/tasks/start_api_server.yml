---
# For the playbook restore, which has stopped all API servers.
- name: Start the API server
  quorate.kubernetes.components:
    components: "{{ __masters_components | selectattr('name', 'in', __masters_serving) | list }}"
