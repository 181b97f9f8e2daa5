---
- name: Check the inventory again, and take the run lock that the run has waited for
  ansible.builtin.import_tasks: lock.yml
  vars:
    __cluster_run: "{{ cluster_topology.run }}"
    __cluster_updates_records: true

- name: Try again, if yet another run was faster
  ansible.builtin.include_tasks: lock_again.yml
  when: lookup('quorate.kubernetes.plan', 'has_waited')
