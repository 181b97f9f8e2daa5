---
- name: Restart the API server, or report why it failed
  vars:
    __fail_on_lost_connection: true
  block:
    - name: Check the etcd for Events
      ansible.builtin.include_tasks: check_events.yml
      # Check mode has not started its members.
      when: cluster_topology.etcd_events_urls | length > 0 and not ansible_check_mode

    - name: Restart the API server
      ansible.builtin.import_tasks: change_api_server.yml
  rescue:
    - name: Report the failure
      ansible.builtin.include_role:
        name: quorate.kubernetes.upgrade
        tasks_from: report_failure
