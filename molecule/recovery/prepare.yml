---
- name: Prepare the control node
  hosts: localhost
  connection: local
  gather_facts: false
  tasks:
    - name: Create an empty backup storage
      ansible.builtin.file:
        path: "{{ cluster_remote }}"
        state: "{{ item }}"
        mode: "0700"
      loop: [absent, directory]
