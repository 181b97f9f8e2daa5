---
# The changed hosts are observed and compared again. For a part that still differs, and for objects of the cluster, the steps that have found
# a change run again in check mode.
- name: Check that the run has completed its plan
  hosts: "{{ lookup('quorate.kubernetes.steps', 'verify', 'verify_steps', want='hosts') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  check_mode: true
  diff: false
  vars:
    __cluster_phase: verify
    # The playbook heal usually has nothing to plan.
    __verify_needs_plan: true
  tasks:
    - name: Observe and compare the host
      ansible.builtin.import_tasks: ../tasks/steps.yml
      vars: {__cluster_stages: [verify], __cluster_mode: own}

    - name: Find unfinished steps
      ansible.builtin.import_tasks: ../tasks/steps.yml
      vars: {__cluster_stages: [verify_steps], __cluster_mode: own}

    - name: Check that the hosts have completed each planned step
      quorate.kubernetes.step:
        run: _plan/_run/_run_check_step.py
        required: "{{ __verify_needs_plan }}"
      # One report for all hosts.
      run_once: true
