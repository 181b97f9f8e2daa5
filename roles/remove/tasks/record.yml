---
- name: Record the hosts beside the inventory
  ansible.builtin.lineinfile:
    path: "{{ cluster_topology.directory }}/expelled_hosts.txt"
    line: "{{ item }}"
    create: true
    mode: "0600"
  loop: "{{ remove_plan.bans }}"
  delegate_to: localhost  # a file of the control node
  become: false
  vars:
    ansible_connection: local
    # As a variable too, because a variable of the inventory has precedence over the keyword.
    ansible_become: false
    ansible_python_interpreter: "{{ ansible_playbook_python }}"
