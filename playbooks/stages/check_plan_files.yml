---
- name: Check the plan files
  hosts: "{{ lookup('quorate.kubernetes.plan', 'preview.cluster.hosts') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Read the approved plan, and delete earlier plans
      ansible.builtin.include_role:
        name: quorate.kubernetes.upgrade
        tasks_from: plan_file
      vars:
        __upgrade_plan_state: begun
      # One plan for all hosts.
      run_once: true
