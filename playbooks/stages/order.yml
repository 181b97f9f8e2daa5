---
# The leaders are restarted last. If etcd or the API does not respond, hosts are restarted in the order of their names.
- name: Find the leader of etcd
  # If versions change, the stage cluster_state has already queried it.
  hosts: "{{ [] if lookup('quorate.kubernetes.plan', 'survey.other_version') else lookup('quorate.kubernetes.plan', 'changes.interrupt_etcd') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  tasks:
    - name: Query etcd
      ansible.builtin.include_role:
        name: quorate.kubernetes.etcd
        tasks_from: leader
        apply: {ignore_errors: true}  # the order works without a leader
      # The result applies to the whole cluster.
      run_once: true

- name: Find the leaders of the controllers
  # If versions change, the stage cluster_state has already queried it.
  hosts: "{{ [] if lookup('quorate.kubernetes.plan', 'survey.other_version') else lookup('quorate.kubernetes.plan', 'changes.interrupt_control_plane') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  tasks:
    - name: Query the API
      ansible.builtin.include_role:
        name: quorate.kubernetes.masters
        tasks_from: leaders
        apply: {ignore_errors: true}  # the order works without a leader
      # The result applies to the whole cluster.
      run_once: true

- name: Decide the order
  hosts: "{{ lookup('quorate.kubernetes.plan', 'changes.need_order') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  tasks:
    # The rules are in plugins/plugin_utils/_rollout/_rollout_plan.py.
    - name: Decide the order in which hosts are changed
      ansible.builtin.include_role:
        name: quorate.kubernetes.cluster
        tasks_from: decide
      vars:
        __cluster_part: order
      # One order of all hosts.
      run_once: true

- name: Write the order into a file
  hosts: "{{ lookup('quorate.kubernetes.plan', 'cluster.masters') if upgrade_plan_file | default('') else [] }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Write the file
      ansible.builtin.include_role:
        name: quorate.kubernetes.upgrade
        tasks_from: write_order
      # One order of all hosts.
      run_once: true
