---
# Besides Ansible, _one_pass.py reads this file.
# Before you edit it, see plugins/plugin_utils/_definitions/README.md.

# The control node renders the definition in vars/main/components.yml. plugins/module_utils/_components/_plan.py decides what must restart.
- name: Compare the control plane with its definition
  quorate.kubernetes.component_plan:
    components: "{{ __masters_components }}"
  register: masters_plan
