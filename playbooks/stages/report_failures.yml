---
- name: Report nodes that failed
  # The rescue sections of the plays before add hosts to this group.
  hosts: "{{ groups.get('nodes_failed', []) }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Report the failures
      ansible.builtin.import_role:
        name: quorate.kubernetes.upgrade
        tasks_from: report_failure
      # One report of all of them.
      run_once: true
