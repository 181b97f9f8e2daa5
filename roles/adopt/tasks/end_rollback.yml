---
- name: Restore the DaemonSets, if a master was down before
  ansible.builtin.import_tasks: restore_daemon_sets.yml

- name: Delete the RBAC rules of the collection
  ansible.builtin.import_tasks: objects.yml
  vars:
    __adopt_objects: {state: revoked, title: Delete the RBAC rules of the collection}
  # One cluster for all hosts.
  run_once: true

# The masters last, because their records make other playbooks refuse.
- name: Remove the rest of the collection from the workers
  quorate.kubernetes.adopted_host:
    host: "{{ __adopt_host }}"
    state: returned
  when: not __adopt_host.is_master

- name: Remove the rest of the collection from the masters
  quorate.kubernetes.adopted_host:
    host: "{{ __adopt_host }}"
    state: returned
  when: __adopt_host.is_master
