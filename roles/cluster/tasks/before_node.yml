---
- name: Run the hook before_host
  ansible.builtin.import_tasks: run_hook.yml
  vars:
    __cluster_hook: before_host
    hook_step: restart_nodes
