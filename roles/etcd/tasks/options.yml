---
- name: Load the definitions of the optional components
  ansible.builtin.import_tasks: load_options.yml

- name: Apply the optional components of the host
  quorate.kubernetes.components:
    components: "{{ __etcd_optional_components }}"
