---
- name: Remove the member, back up its data, and join
  ansible.builtin.import_tasks: join.yml
  vars:
    __etcd_rejoins: true

- name: Report where the damaged data is
  ansible.builtin.debug:
    msg: "{{ inventory_hostname }} has joined again. Its damaged data is in {{ etcd_joining.data_moved_to }}. Check the disk, then delete this copy."
  when: etcd_joining.data_moved_to is defined
