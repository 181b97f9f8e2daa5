---
# At the end, so that a check that fails writes no plan.
- name: Write the plan files
  hosts: "{{ lookup('quorate.kubernetes.plan', 'preview.cluster.hosts') if ansible_check_mode else [] }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Write the plan, and report drift
      ansible.builtin.include_role:
        name: quorate.kubernetes.upgrade
        tasks_from: plan_file
      vars:
        __upgrade_plan_state: written
      # One plan for all hosts.
      run_once: true
