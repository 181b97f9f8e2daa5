---
- name: Observe every host
  hosts: "{{ lookup('quorate.kubernetes.plan', 'cluster.hosts') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  tasks:
    - name: Observe the host, or leave it out
      block:
        - name: Observe the host
          ansible.builtin.import_role:
            name: quorate.kubernetes.cluster
            tasks_from: observe
      rescue:
        - name: Leave the host out, or fail
          ansible.builtin.include_role:
            name: quorate.kubernetes.cluster
            tasks_from: leave_out

    - name: Plan the run from the state of the hosts
      quorate.kubernetes.step:
        run: _plan/_run/_run_plan_step.py
        part: survey
        identify: true
      # One plan for all hosts.
      run_once: true

- name: Use the detected addresses and kernel features
  hosts: "{{ ['localhost', 'all'] if lookup('quorate.kubernetes.plan', 'survey.changes_topology') else [] }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Check the addresses, and record them
      ansible.builtin.include_role:
        name: quorate.kubernetes.cluster
        tasks_from: check
      vars:
        __cluster_addresses: "{{ lookup('quorate.kubernetes.plan', 'survey.found_addresses') }}"
        __cluster_abilities: "{{ lookup('quorate.kubernetes.plan', 'survey.abilities') }}"
        __cluster_run: "{{ cluster_topology.run }}"

    - name: Plan the run again with these addresses
      quorate.kubernetes.step:
        run: _plan/_run/_run_plan_step.py
        part: survey
      # One plan for all hosts.
      run_once: true
