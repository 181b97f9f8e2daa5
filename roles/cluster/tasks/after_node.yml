---
- name: Load the variables of a node, which the hook can read
  ansible.builtin.import_role:
    name: quorate.kubernetes.workers
    tasks_from: definition

- name: Run the hook after_host
  ansible.builtin.import_tasks: host_hook.yml
