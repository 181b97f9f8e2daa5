---
- name: Restart the API server, or report why it failed
  vars:
    __fail_on_lost_connection: true
  block:
    - name: Check the etcd for Events, and restart the API server between its hooks
      ansible.builtin.import_tasks: restart_api_server.yml
  rescue:
    - name: Report the failure
      ansible.builtin.include_role:
        name: quorate.kubernetes.upgrade
        tasks_from: report_failure
