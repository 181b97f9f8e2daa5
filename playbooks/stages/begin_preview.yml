---
- name: Begin the preview, if there are plan files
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

    - name: Check the CAs
      ansible.builtin.include_role:
        name: quorate.kubernetes.pki
        tasks_from: authorities
      vars:
        __cluster_phase: preview
      # They are files of the control node.
      run_once: true

    - name: Compare workers with the same settings
      quorate.kubernetes.step:
        run: _plan/_run/_run_plan_step.py
        part: preview_survey
      # One plan for all hosts.
      run_once: true
