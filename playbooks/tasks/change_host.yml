---
- name: Change the host, or record that it failed
  vars:
    __fail_on_lost_connection: true
    __smoke_test_canary: "{{ cluster_topology.hosts[inventory_hostname].name }}"
  block:
    - name: Run the steps of the plan
      ansible.builtin.import_tasks: steps.yml
      vars: {__cluster_mode: in_order}
  rescue:
    - name: Record the failure
      ansible.builtin.include_role:
        name: quorate.kubernetes.upgrade
        tasks_from: record_failure
