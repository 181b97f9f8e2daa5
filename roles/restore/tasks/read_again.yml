---
# Until they stopped, the members may have had a quorum: if a lost one has returned, or if this run repeats one that was interrupted late.
- name: Look for writes since the data was read
  quorate.kubernetes.etcd_data:
    directories: "{{ __restore_directories }}"
    log_directory: "{{ etcd_log_directory | default(omit, true) }}"
  register: __restore_stopped

- name: Save a new snapshot that includes these writes
  ansible.builtin.include_tasks: "{{ item }}"
  loop: [read_member.yml, choose_member.yml]
  vars: {__restore_is_stopped: true}
  when: __restore_has_new_writes

- name: Copy the new snapshot to the members
  ansible.builtin.include_tasks: copy_snapshot.yml
  when: __restore_has_new_writes and inventory_hostname in cluster_topology.etcd
