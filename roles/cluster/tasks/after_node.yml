---
- name: Load the variables of a node
  ansible.builtin.import_role:
    name: quorate.kubernetes.workers
    tasks_from: definition

- name: Run the hook after_host
  ansible.builtin.import_tasks: run_hook.yml
  vars:
    __cluster_hook: after_host
    hook_step: restart_nodes
