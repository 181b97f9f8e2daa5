---
- name: Wait until all etcd members agree
  ansible.builtin.include_role:
    name: quorate.kubernetes.etcd
    tasks_from: confirm
  when: "'etcd' in __reboot_kinds"

- name: Wait until all members of the etcd for Events agree
  ansible.builtin.include_role:
    name: quorate.kubernetes.etcd
    tasks_from: confirm
  vars: {__etcd_instance: events}
  when: __reboot_has_events
