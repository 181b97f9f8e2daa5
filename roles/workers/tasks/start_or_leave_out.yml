---
- name: Start the node, or leave it out
  vars:
    __fail_on_lost_connection: true
  block:
    - name: Start the node
      ansible.builtin.import_tasks: start.yml
  rescue:
    - name: Leave the host out, or fail
      ansible.builtin.include_role:
        name: quorate.kubernetes.cluster
        tasks_from: leave_out
