---
# Only now, because the run may have created keys since it has checked the snapshot.
- name: Convert the snapshot to the current keys
  ansible.builtin.import_tasks: read_snapshot.yml
  vars:
    __restore_name: "{{ __restore_survivors.path if __restore_from_members else __restore_source.snapshot | default(restore_snapshot) }}"
    __restore_sha256: "{{ '' if __restore_from_members else __restore_source.sha256 | default(restore_sha256) }}"
    __restore_wanted: prepared

- name: Create the directory
  # Without a mode, so that an existing folder such as /tmp keeps its own.
  quorate.kubernetes.builtin:
    module: file
    arguments:
      path: "{{ restore_path | dirname }}"
      state: directory

- name: Copy the snapshot
  quorate.kubernetes.builtin:
    module: copy
    arguments:
      src: "{{ __restore_source.path }}"
      dest: "{{ restore_path }}"
      mode: "0600"

- name: Verify the snapshot with etcdutl, and check the free space
  quorate.kubernetes.etcd_snapshot:
    path: "{{ restore_path }}"
    # Checked now, because nothing has been stopped yet.
    data_directory: "{{ etcd_data_directory | default('/var/lib/etcd') }}"
    state: verified
  # In check mode the snapshot was not copied to the host.
  when: not ansible_check_mode
