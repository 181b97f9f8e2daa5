---
# Besides Ansible, _one_pass.py reads this file.
# Before you edit it, see plugins/plugin_utils/_definitions/README.md.

- name: Load the definitions of the optional components
  ansible.builtin.import_tasks: load_options.yml

- name: Compare the optional components with their definitions
  quorate.kubernetes.component_plan:
    components: "{{ __etcd_optional_components }}"
  register: etcd_options_plan
