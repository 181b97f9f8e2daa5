---
- name: Check the versions before nodes change
  hosts: "{{ lookup('quorate.kubernetes.plan', 'changes.change_nodes') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Check that no API server is older than the kubelet
      ansible.builtin.include_role:
        name: quorate.kubernetes.workers
        tasks_from: preflight

- name: Create the users of the pod network in etcd, if the limit of the run leaves out all members
  # Otherwise the stage etcd has created them.
  hosts: "{{ [] if lookup('quorate.kubernetes.plan', 'changes.store_network') else lookup('quorate.kubernetes.plan', 'changes.change_nodes') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Create the users of the pod network
      ansible.builtin.include_role:
        name: "quorate.kubernetes.{{ cluster_topology.network.plugin }}"
        tasks_from: network
        apply:
          delegate_to: "{{ cluster_topology.etcd | first }}"  # a member has the key that it takes
      when: cluster_topology.network.store == 'etcd'
      # One call creates the users of all nodes.
      run_once: true

- name: Start nodes
  hosts: "{{ lookup('quorate.kubernetes.plan', 'changes.start_nodes') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  tasks:
    - name: Start the node, or leave it out
      vars:
        __fail_on_lost_connection: true
      block:
        - name: Start the node
          ansible.builtin.include_role:
            name: quorate.kubernetes.workers
            tasks_from: start
      rescue:
        - name: Leave the host out, or fail
          ansible.builtin.include_role:
            name: quorate.kubernetes.cluster
            tasks_from: leave_out

# Before other nodes are drained, because the evicted pods need a node.
- name: Uncordon nodes that an interrupted run left cordoned
  import_playbook: uncordon.yml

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
            tasks_from: hook
          vars:
            __cluster_hook: before_host
            hook_step: restart_nodes

        - name: Drain the node
          ansible.builtin.include_role:
            name: quorate.kubernetes.workers
            tasks_from: drain

        - name: End the pods, if the container runtime or the subnet changes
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

        - name: Run the hook after_host
          ansible.builtin.include_role:
            name: quorate.kubernetes.cluster
            tasks_from: hook
          vars:
            __cluster_hook: after_host
            hook_step: restart_nodes
      rescue:
        - name: Record the failure
          ansible.builtin.include_role:
            name: quorate.kubernetes.upgrade
            tasks_from: record_failure

- name: Report nodes that failed
  import_playbook: report_failures.yml

- name: Update the pools
  hosts: "{{ lookup('quorate.kubernetes.plan', 'survey.pool_master') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Publish the pools, and update their nodes
      ansible.builtin.include_role:
        name: quorate.kubernetes.pools
        tasks_from: update
