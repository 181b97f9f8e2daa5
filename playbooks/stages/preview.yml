---
# A check that writes a plan and the run that applies it both compare here, before the first change. So equal states give equal plans.
# These are the steps of the later stages that compare. Their modules note what differs.
- name: Preview the changes, if there are plan files
  hosts: "{{ lookup('quorate.kubernetes.steps', 'preview_hosts', 'preview_cluster', want='hosts') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  check_mode: true
  diff: false
  vars:
    __cluster_phase: preview
  tasks:
    - name: Compare the host
      ansible.builtin.import_tasks: ../tasks/steps.yml
      vars: {__cluster_stages: [preview_hosts], __cluster_mode: own}

    - name: Decide what happens to each host
      quorate.kubernetes.step:
        run: _plan/_run/_run_plan_step.py
        part: preview_changes
      # One plan for all hosts.
      run_once: true

    - name: Compare the cluster-wide objects
      ansible.builtin.import_tasks: ../tasks/steps.yml
      vars: {__cluster_stages: [preview_cluster], __cluster_mode: own}
