---
- name: Restart nodes, masters first and one at a time, then workers in batches
  hosts: "{{ lookup('quorate.kubernetes.plan', 'order.restart_nodes.hosts') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  serial: "{{ lookup('quorate.kubernetes.plan', 'order.restart_nodes.batches') }}"
  pre_tasks:
    - name: Stop if too many nodes have failed
      ansible.builtin.include_role:
        name: quorate.kubernetes.upgrade
        tasks_from: stop_after_failures
      when: >-
        lookup('quorate.kubernetes.plan', 'run.failed_nodes') | length > 0 or lookup('quorate.kubernetes.plan', 'run.has_failed_canary')
        or ansible_play_hosts | length < ansible_play_hosts_all | length

    - name: End the play if the window has ended
      ansible.builtin.include_role:
        name: quorate.kubernetes.cluster
        tasks_from: begin_batch
      when: lookup('quorate.kubernetes.plan', 'cluster.has_window')
  tasks:
    - name: Restart the node, or record that it failed
      vars:
        __fail_on_lost_connection: true
        __smoke_test_canary: "{{ cluster_topology.hosts[inventory_hostname].name }}"
      block:
        - name: Run the steps of the plan
          ansible.builtin.import_tasks: ../tasks/steps.yml
          vars: {__cluster_stages: [restart_node], __cluster_mode: in_order}
      rescue:
        - name: Record the failure
          ansible.builtin.include_role:
            name: quorate.kubernetes.upgrade
            tasks_from: record_failure
