---
- name: Restore the DaemonSets
  ansible.builtin.import_tasks: objects.yml
  vars:
    __adopt_objects: {state: returned, title: Restore the DaemonSets}
  # One cluster for all hosts.
  run_once: true
