---
# The leaders are restarted last. If etcd or the API does not respond, hosts are restarted in the order of their names.
- name: Find the leader of etcd
  # If versions change, the stage cluster_state has already queried it.
  hosts: "{{ [] if groups.get('host_other_version') else 'etcd_restart' }}"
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
  hosts: "{{ [] if groups.get('host_other_version') else 'control_plane_restart' }}"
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
  hosts: etcd_join:etcd_restart:control_plane_restart:nodes_restart
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Decide the order in which hosts are changed
      # From the registered results etcd_plan, masters_plan, workers_plan and reboot_plan of each host.
      # Each step has a host and a stage, such as restart_api_servers. The rules are in plugins/plugin_utils/_components/_rollout_plan.py.
      quorate.kubernetes.rollout:
        drain: "{{ __plan_drains | default(false) }}"
      register: cluster_rollout

    # The plays that change hosts work on these groups.
    - name: Group the hosts for the next plays, in this order
      quorate.kubernetes.group_host:
        name: "{{ item.host }}"
        # The group rollout exists only if something is restarted.
        groups: ["rollout_{{ item.stage }}", rollout]
        # Variables of the host, because Ansible drops the registered results of unreachable hosts.
        variables:
          rollout_steps: "{{ cluster_rollout.steps }}"
          rollout_node_batches: "{{ cluster_rollout.node_batches }}"
          rollout_reboot_batches: "{{ cluster_rollout.reboot_batches }}"
      loop: "{{ cluster_rollout.steps }}"
      loop_control:
        label: "{{ item.stage }}: {{ item.host }}"
      changed_when: false

- name: Write the order into a file
  hosts: "{{ 'quorate_masters' if upgrade_plan_file | default('') else [] }}"
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Write the file
      ansible.builtin.include_role:
        name: quorate.kubernetes.upgrade
        tasks_from: write_order
      # One order of all hosts.
      run_once: true
