---
# Besides Ansible, _one_pass.py and _stand_in.py read this file.
# Before you edit it, see plugins/plugin_utils/_definitions/README.md.

- name: Load the definition of a node
  ansible.builtin.import_tasks: definition.yml

- name: Compare the node with its definition
  quorate.kubernetes.component_plan:
    components: "{{ __workers_components }}"
  register: workers_plan
