---
- name: Roll back {{ __adopt_this.name }}
  quorate.kubernetes.adopted_host:
    host: "{{ __adopt_host }}"
    state: reinstated
    part: "{{ __adopt_part }}"
  register: __adopt_reinstated

- name: Start the pods of kube-proxy and flannel
  ansible.builtin.import_tasks: objects.yml
  vars:
    __adopt_objects: {state: reinstated, title: Start the pods of kube-proxy and flannel}
  when: __adopt_part == 'node'

- name: Wait until the components are ready
  ansible.builtin.import_tasks: settle.yml
