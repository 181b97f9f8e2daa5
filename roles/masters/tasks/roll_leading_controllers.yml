---
- name: Restart the leading controllers, or report why it failed
  vars:
    __fail_on_lost_connection: true
  block:
    - name: Restart the leading controllers
      ansible.builtin.import_tasks: restart_leading_controllers.yml
  rescue:
    - name: Report the failure
      ansible.builtin.include_role:
        name: quorate.kubernetes.upgrade
        tasks_from: report_failure
