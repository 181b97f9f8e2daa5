---
# For a step of playbooks/files/steps.yml that has the keys hook and hook_step.
- name: Run the hook of the step
  ansible.builtin.import_tasks: run_hook.yml
  vars:
    __cluster_hook: "{{ __cluster_step.hook }}"
    hook_step: "{{ __cluster_step.hook_step }}"
