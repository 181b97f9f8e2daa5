---
- name: Check the inventory again, and take the run lock that the run has given back
  ansible.builtin.include_tasks: lock.yml
  vars:
    __cluster_run: "{{ cluster_topology.run }}"
    __cluster_updates_records: true
  when: lookup('quorate.kubernetes.plan', 'begins_again')

- name: Check the inventory again, including spares that have become members
  ansible.builtin.include_tasks: lock.yml
  vars:
    __cluster_run: "{{ cluster_topology.run }}"
  when: lookup('quorate.kubernetes.plan', 'has_outdated_records') and not lookup('quorate.kubernetes.plan', 'begins_again')

- name: Begin again, if yet another run was faster, or if the run has fetched pki
  ansible.builtin.include_tasks: lock_again.yml
  when: lookup('quorate.kubernetes.plan', 'begins_again')
