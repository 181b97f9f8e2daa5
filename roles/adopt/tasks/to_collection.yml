---
- name: Prepare the adoption of {{ __adopt_this.name }}
  quorate.kubernetes.adopted_host:
    host: "{{ __adopt_host }}"
    state: vacated
    part: "{{ __adopt_part }}"

- name: Stop the pods of kube-proxy and flannel
  ansible.builtin.import_tasks: objects.yml
  vars:
    __adopt_objects: {state: vacated, title: Stop the pods of kube-proxy and flannel}
  when: __adopt_part == 'node'

- name: Start the units of the control plane
  ansible.builtin.include_role:
    name: quorate.kubernetes.masters
    tasks_from: start
  when: __adopt_part == 'control_plane'

- name: Start the units of etcd
  ansible.builtin.include_role:
    name: quorate.kubernetes.etcd
    tasks_from: start
  when: __adopt_part == 'etcd'

- name: Start the units of the node
  ansible.builtin.include_role:
    name: quorate.kubernetes.workers
    tasks_from: start
  when: __adopt_part == 'node'

- name: Wait until the components are ready
  ansible.builtin.import_tasks: settle.yml
