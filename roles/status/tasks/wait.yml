---
- name: Observe the cluster again
  ansible.builtin.import_tasks: observe.yml

- name: Repeat the checks, if something is still broken and time is left
  ansible.builtin.include_tasks: wait.yml
  when: status_found.again
