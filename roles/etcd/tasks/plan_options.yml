---
- name: Load the definitions of the optional components
  ansible.builtin.import_tasks: load_options.yml

- name: Compare the optional components with their definitions
  quorate.kubernetes.component_plan:
    components: "{{ __etcd_optional_components }}"
  register: etcd_options_plan
