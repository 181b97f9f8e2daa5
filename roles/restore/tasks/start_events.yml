---
- name: Observe the host without its former Events
  ansible.builtin.include_role:
    name: quorate.kubernetes.cluster
    tasks_from: observe

- name: Bootstrap the etcd for Events
  ansible.builtin.include_role:
    name: quorate.kubernetes.etcd
    tasks_from: "{{ item }}"
  loop: [check_events_data, bootstrap]
  vars: {__etcd_instance: events}
