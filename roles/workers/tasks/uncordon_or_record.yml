---
- name: Uncordon the node, or record that it failed
  vars:
    __fail_on_lost_connection: true
  block:
    - name: Uncordon the node
      ansible.builtin.import_tasks: uncordon.yml
  rescue:
    - name: Record the failure
      ansible.builtin.include_role:
        name: quorate.kubernetes.upgrade
        tasks_from: record_failure
