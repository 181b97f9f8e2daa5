---
- name: Observe the changed hosts again
  hosts: "{{ lookup('quorate.kubernetes.plan', 'changes.verify') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  vars:
    __cluster_planned: "{{ lookup('quorate.kubernetes.plan', 'changes.hosts', inventory_hostname) }}"
  tasks:
    - name: Observe and compare the host
      ansible.builtin.include_role:
        name: quorate.kubernetes.cluster
        tasks_from: verify

- name: Check that the run has done its plan
  # Not from the plan, so that this play runs even if no other had hosts.
  hosts: localhost:all
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Hold each planned step against what the hosts report
      quorate.kubernetes.run_check:
        # The playbook heal usually has nothing to plan.
        required: "{{ __verify_needs_plan | default(true) }}"
      # One report for all hosts.
      run_once: true
