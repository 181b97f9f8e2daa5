---
# For playbooks that observe no host. See the filter reachable_master.
- name: Choose a master that has answered
  hosts: "{{ lookup('quorate.kubernetes.plan', 'cluster.hosts') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  tasks:
    - name: Add the master to the plan
      quorate.kubernetes.step:
        run: _plan/_run/_run_plan_step.py
        part: survey
      # One plan for all hosts.
      run_once: true
