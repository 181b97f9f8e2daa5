---
- name: Start nodes
  hosts: "{{ lookup('quorate.kubernetes.steps', 'start_nodes', want='hosts') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  tasks:
    - name: Run the steps of the plan
      ansible.builtin.import_tasks: ../tasks/steps.yml
      vars: {__cluster_stages: [start_nodes], __cluster_mode: in_order}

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
  tasks:
    - name: Restart the node, or record that it failed
      vars:
        __fail_on_lost_connection: true
      block:
        - name: Run the hook before_host
          ansible.builtin.include_role:
            name: quorate.kubernetes.cluster
            tasks_from: run_hook
          vars:
            __cluster_hook: before_host
            hook_step: restart_nodes
          when: "'before_host' in cluster_topology.hooks"

        - name: Drain the node
          ansible.builtin.include_role:
            name: quorate.kubernetes.workers
            tasks_from: drain

        - name: Mark the canary
          ansible.builtin.include_role:
            name: quorate.kubernetes.smoke_test
            tasks_from: mark_canary
          vars:
            __smoke_test_canary: "{{ cluster_topology.hosts[inventory_hostname].name }}"
          when: inventory_hostname in lookup('quorate.kubernetes.plan', 'changes.canaries')

        - name: End the pods, if they need another container runtime, version or network
          ansible.builtin.include_role:
            name: quorate.kubernetes.workers
            tasks_from: end_pods

        - name: Restart what has changed
          ansible.builtin.include_role:
            name: quorate.kubernetes.workers
            tasks_from: start

        - name: Uncordon the node
          ansible.builtin.include_role:
            name: quorate.kubernetes.workers
            tasks_from: uncordon

        # The task before has waited for it, but has left it cordoned.
        - name: Test the canary
          ansible.builtin.include_role:
            name: quorate.kubernetes.smoke_test
            tasks_from: test_canary
          vars:
            __smoke_test_canary: "{{ cluster_topology.hosts[inventory_hostname].name }}"
          when: inventory_hostname in lookup('quorate.kubernetes.plan', 'changes.canaries')

        - name: Run the hook after_host
          ansible.builtin.include_role:
            name: quorate.kubernetes.cluster
            tasks_from: run_hook
          vars:
            __cluster_hook: after_host
            hook_step: restart_nodes
          when: "'after_host' in cluster_topology.hooks"
      rescue:
        - name: Record the failure
          ansible.builtin.include_role:
            name: quorate.kubernetes.upgrade
            tasks_from: record_failure
