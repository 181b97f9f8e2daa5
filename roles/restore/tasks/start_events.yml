---
- name: Observe the host without its former Events
  ansible.builtin.include_role:
    name: quorate.kubernetes.cluster
    tasks_from: observe

- name: Check the data of the etcd for Events
  ansible.builtin.include_role:
    name: quorate.kubernetes.etcd
    tasks_from: check_events_data
  vars: {__etcd_instance: events}

- name: Bootstrap the etcd for Events
  ansible.builtin.include_role:
    name: quorate.kubernetes.etcd
    tasks_from: bootstrap
  vars: {__etcd_instance: events}
