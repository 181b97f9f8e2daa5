---
- name: Restart the member, or report why it failed
  vars:
    __fail_on_lost_connection: true
  block:
    - name: Restart the member
      ansible.builtin.import_tasks: restart.yml
  rescue:
    - name: Report the failure
      ansible.builtin.include_role:
        name: quorate.kubernetes.upgrade
        tasks_from: report_failure
