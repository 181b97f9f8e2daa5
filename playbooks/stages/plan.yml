---
- name: Plan the changes of the hosts that differ
  hosts: "{{ lookup('quorate.kubernetes.plan', 'survey.to_compare') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Run the steps of the plan
      ansible.builtin.import_tasks: ../tasks/steps.yml
      vars: {__cluster_stages: [compare], __cluster_mode: own}

    - name: Decide which hosts each step changes
      quorate.kubernetes.step:
        run: _plan/_run/_run_plan_step.py
        part: changes
      # One plan for all hosts.
      run_once: true

- name: Decide the order of the restarts
  import_playbook: order.yml
