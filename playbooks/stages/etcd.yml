---
- name: Bootstrap etcd with all its members
  hosts: "{{ lookup('quorate.kubernetes.plan', 'changes.bootstrap_etcd') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Bootstrap etcd
      ansible.builtin.include_role:
        name: quorate.kubernetes.etcd
        tasks_from: bootstrap

- name: Start members of etcd that do not run
  hosts: "{{ lookup('quorate.kubernetes.plan', 'changes.start_etcd') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Start the member
      ansible.builtin.include_role:
        name: quorate.kubernetes.etcd
        tasks_from: start

- name: Join members to etcd, one at a time
  hosts: "{{ lookup('quorate.kubernetes.plan', 'order.join_etcd.hosts') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  serial: 1
  any_errors_fatal: true
  tasks:
    - name: Join the cluster
      ansible.builtin.include_role:
        name: quorate.kubernetes.etcd
        tasks_from: join

- name: Prepare etcd for an older minor version
  hosts: "{{ lookup('quorate.kubernetes.plan', 'order.restart_etcd.hosts') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Prepare the downgrade
      ansible.builtin.include_role:
        name: quorate.kubernetes.etcd
        tasks_from: downgrade
      # It is prepared for the whole cluster.
      run_once: true

- name: Restart members of etcd, one at a time
  hosts: "{{ lookup('quorate.kubernetes.plan', 'order.restart_etcd.hosts') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  serial: 1
  any_errors_fatal: true
  tasks:
    - name: Restart the member, or report why it failed
      vars:
        __fail_on_lost_connection: true
      block:
        - name: Run the hook before_host
          ansible.builtin.include_role:
            name: quorate.kubernetes.cluster
            tasks_from: hook
          vars:
            __cluster_hook: before_host
            hook_step: restart_etcd

        - name: Restart the member
          ansible.builtin.include_role:
            name: quorate.kubernetes.etcd
            tasks_from: restart

        - name: Run the hook after_host
          ansible.builtin.include_role:
            name: quorate.kubernetes.cluster
            tasks_from: hook
          vars:
            __cluster_hook: after_host
            hook_step: restart_etcd
      rescue:
        - name: Report the failure
          ansible.builtin.include_role:
            name: quorate.kubernetes.upgrade
            tasks_from: report_failure

- name: Change the etcd for Events
  import_playbook: etcd_events.yml

- name: Store the pod network in etcd
  hosts: "{{ lookup('quorate.kubernetes.plan', 'changes.store_network') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Store the network
      ansible.builtin.include_role:
        name: "quorate.kubernetes.{{ cluster_topology.network.plugin }}"
        tasks_from: network
      # The keys belong to the cluster, so any member may write them.
      run_once: true

- name: Change the snapshot timers
  hosts: "{{ lookup('quorate.kubernetes.plan', 'changes.change_snapshot_timer') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Change the snapshot timer
      ansible.builtin.include_role:
        name: quorate.kubernetes.etcd
        tasks_from: snapshot_timer

- name: Change the optional components of hosts that only run etcd
  # On nodes, the stage nodes does it.
  hosts: "{{ lookup('quorate.kubernetes.plan', 'changes.change_options') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Start or remove the optional components
      ansible.builtin.include_role:
        name: quorate.kubernetes.etcd
        tasks_from: options
