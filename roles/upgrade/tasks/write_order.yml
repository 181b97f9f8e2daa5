---
- name: Write the order of the changes to a file
  ansible.builtin.copy:
    content: "{{ lookup('quorate.kubernetes.plan', 'order.steps') | to_nice_json }}\n"
    dest: "{{ upgrade_plan_file }}"
    mode: "0600"
  delegate_to: localhost  # a file of the control node
  become: false
  vars:
    ansible_connection: local
    # As a variable too, because a variable of the inventory would win over the keyword.
    ansible_become: false
    ansible_python_interpreter: "{{ ansible_playbook_python }}"
  # Written in check mode too, because it is part of the report and not of the cluster.
  check_mode: false
  changed_when: false
