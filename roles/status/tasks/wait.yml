---
- name: Observe the cluster again
  ansible.builtin.import_tasks: observe.yml

- name: Go on, if something is still broken and the run may wait
  ansible.builtin.include_tasks: wait.yml
  when: status_found.again
