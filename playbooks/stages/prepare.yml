---
- name: Check the CAs
  hosts: "{{ lookup('quorate.kubernetes.plan', 'cluster.hosts') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Create missing CAs
      ansible.builtin.import_role:
        name: quorate.kubernetes.pki
        tasks_from: authorities

    - name: Compare workers with the same settings
      quorate.kubernetes.step:
        run: _plan/_run/_run_plan_step.py
        part: unchanged
      # One plan for all hosts.
      run_once: true

# The stage plan would refuse the same, but only after hosts have got programs and certificates.
- name: Check the etcd data
  hosts: "{{ lookup('quorate.kubernetes.plan', 'survey.members_to_check') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Check the data of the members
      ansible.builtin.import_role:
        name: quorate.kubernetes.etcd
        tasks_from: check_all_data

# Only the hosts that differ take part in the plays that follow.
- name: Find the hosts that differ
  hosts: "{{ lookup('quorate.kubernetes.plan', 'survey.maybe_unchanged') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Compare binaries, certificates and components
      quorate.kubernetes.step:
        run: _define/_compare_host_step.py
      register: __cluster_comparison

    - name: Skip the hosts without changes
      quorate.kubernetes.step:
        run: _plan/_run/_run_plan_step.py
        part: differing
      # One plan for all hosts.
      run_once: true

- name: Fetch the missing binaries
  # The records are stored before any change, also if nothing has to be fetched for it.
  hosts: "{{ lookup('quorate.kubernetes.steps', 'fetch', want='hosts') or lookup('quorate.kubernetes.plan', 'survey.to_compare')[:1] }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Run the steps of the plan
      ansible.builtin.import_tasks: ../tasks/steps.yml
      vars: {__cluster_stages: [fetch], __cluster_mode: own}

    - name: Decide which hosts get binaries
      quorate.kubernetes.step:
        run: _plan/_run/_run_plan_step.py
        part: programs
      # One plan for all hosts.
      run_once: true

    # The digests that were just pinned, and the stage of a rotation. Also the versions, so that no run takes back what an interrupted one began.
    - name: Store the records in the cluster
      quorate.kubernetes.step:
        run: _state/_records/_cluster_records_step.py
      # They belong to the cluster.
      run_once: true

- name: Install binaries and certificates
  hosts: "{{ lookup('quorate.kubernetes.steps', 'prepare', want='hosts') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  serial: "{{ lookup('quorate.kubernetes.plan', 'programs.batches') }}"
  tasks:
    - name: Prepare the host, or leave it out
      vars:
        __fail_on_lost_connection: true
      block:
        - name: Run the steps of the plan
          ansible.builtin.import_tasks: ../tasks/steps.yml
          vars: {__cluster_stages: [prepare], __cluster_mode: in_order}
      rescue:
        - name: Leave the host out, or fail
          ansible.builtin.include_role:
            name: quorate.kubernetes.cluster
            tasks_from: leave_out
            apply: {any_errors_fatal: true}
