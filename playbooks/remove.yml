---
# Removes hosts from a running cluster: ansible-playbook quorate.kubernetes.remove -e remove_hosts=w2,m3
# With -e remove_members=m3 only the etcd member is removed. The host keeps its other components.
# With -e remove_hosts=w2 -e remove_compromised=true the API servers refuse the host first, and the host is never contacted.
# A host may be dead, or already removed from the inventory. --check prints what would be done.
# Usual variables: remove_hosts, remove_members, remove_compromised
# Manual: docs/workers.md#remove-a-worker
- name: Find the hosts that leave
  hosts: all
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Group the hosts
      ansible.builtin.import_role:
        name: quorate.kubernetes.remove
        tasks_from: group_hosts

- name: Check the inventory and observe the hosts that stay
  import_playbook: stages/observe.yml
  vars:
    __cluster_manifests: true
    __cluster_refuses: no_start
    # The members that stay remain as they are.
    __cluster_playbook: {keeps_etcd: true}
    __cluster_expelled: >-
      {{ remove_hosts | default([]) | quorate.kubernetes.as_declared('remove_hosts') if remove_compromised | default(false) | bool else [] }}
    __cluster_leaving: >-
      {{ remove_hosts | default([]) | quorate.kubernetes.as_declared('remove_hosts')
      + remove_members | default([]) | quorate.kubernetes.as_declared('remove_members') }}

- name: Find out which of the leaving hosts are reachable
  hosts: "{{ lookup('quorate.kubernetes.plan', 'cluster.leaving') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  tasks:
    - name: Ping the host
      ansible.builtin.import_role:
        name: quorate.kubernetes.remove
        tasks_from: ping

- name: Check that a master stays
  hosts: "{{ lookup('quorate.kubernetes.plan', 'cluster.hosts') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Check the masters
      ansible.builtin.import_role:
        name: quorate.kubernetes.remove
        tasks_from: masters
      # The result applies to all hosts.
      run_once: true

    - name: Decide which of the leaving hosts are reset
      quorate.kubernetes.step:
        run: _plan/_run/_run_plan_step.py
        part: removal
      # One plan for all hosts.
      run_once: true

- name: Read the etcd members
  hosts: "{{ lookup('quorate.kubernetes.plan', 'survey.etcd') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Query etcd
      ansible.builtin.import_role:
        name: quorate.kubernetes.remove
        tasks_from: etcd_members
      # Any member can list all members.
      run_once: true

- name: Read the nodes
  hosts: "{{ lookup('quorate.kubernetes.plan', 'cluster.masters') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Query the API
      ansible.builtin.import_role:
        name: quorate.kubernetes.remove
        tasks_from: nodes
      # Any master can list all nodes.
      run_once: true

- name: Check that the cluster can do without the hosts
  hosts: "{{ lookup('quorate.kubernetes.plan', 'cluster.hosts') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Plan the removal before anything is changed
      ansible.builtin.import_role:
        name: quorate.kubernetes.remove
        tasks_from: preflight
      # One plan for all hosts.
      run_once: true

    - name: Leave the other hosts as they are, if an upgrade is unfinished
      quorate.kubernetes.step:
        run: _plan/_run/_run_plan_step.py
        part: postponed
      # One plan for all hosts.
      run_once: true

# First, because the steps below take time and can fail.
- name: Ban compromised hosts
  hosts: "{{ lookup('quorate.kubernetes.plan', 'cluster.masters') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Record the bans for later runs
      ansible.builtin.import_role:
        name: quorate.kubernetes.remove
        tasks_from: record
      when: remove_compromised | bool
      # One record for the cluster.
      run_once: true

    - name: Add the bans to the API servers
      ansible.builtin.import_role:
        name: quorate.kubernetes.masters
        tasks_from: authorization
      vars: {__masters_planned_bans: "{{ __remove_bans.lines }}"}
      when: remove_compromised | bool

    - name: Delete the API objects of the banned hosts
      ansible.builtin.import_role:
        name: quorate.kubernetes.remove
        tasks_from: expel
      when: remove_compromised | bool
      # Any master can do it.
      run_once: true

- name: Ban compromised hosts from etcd
  hosts: "{{ lookup('quorate.kubernetes.plan', 'survey.etcd') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Delete the etcd users of the banned hosts
      ansible.builtin.import_role:
        name: quorate.kubernetes.remove
        tasks_from: etcd_users
      when: remove_compromised | bool
      # Any member can do it.
      run_once: true

# After the bans, which nothing may hold up.
- name: Check that the hosts may leave while others are out for maintenance
  hosts: "{{ lookup('quorate.kubernetes.plan', 'cluster.hosts') if lookup('quorate.kubernetes.plan', 'cluster.in_maintenance') else [] }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Check the masters and members that are out
      ansible.builtin.import_role:
        name: quorate.kubernetes.remove
        tasks_from: check_maintenance
      # One answer for all hosts.
      run_once: true

- name: Check that the etcd for Events can do without the hosts
  hosts: "{{ lookup('quorate.kubernetes.plan', 'survey.etcd') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Query the members of the etcd for Events
      ansible.builtin.import_role:
        name: quorate.kubernetes.remove
        tasks_from: check_events
      # Any member can ask the others.
      run_once: true

- name: Read the cluster state, if versions change
  import_playbook: stages/cluster_state.yml

- name: Check the hosts that stay
  import_playbook: stages/preflight.yml

- name: Install binaries and certificates on the hosts that stay
  import_playbook: stages/prepare.yml

# Otherwise they would take it when the others stop advertising to them.
- name: Take the virtual address from the masters that leave
  hosts: "{{ lookup('quorate.kubernetes.plan', 'removal.virtual_address') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Remove keepalived
      ansible.builtin.include_role:
        name: quorate.kubernetes.load_balancer
        tasks_from: leave

# Load balancers and API servers stop using the leaving hosts before anything is stopped there.
- name: Plan the changes of the hosts that stay
  import_playbook: stages/plan.yml

- name: Change the control plane
  import_playbook: stages/control_plane.yml

- name: Start nodes, and make room for pods
  import_playbook: stages/start_nodes.yml

- name: Check the network of new hosts, which get the evicted pods
  import_playbook: stages/check_network.yml

- name: Drain the nodes that leave
  hosts: "{{ lookup('quorate.kubernetes.plan', 'cluster.masters') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Drain the nodes
      ansible.builtin.import_role:
        name: quorate.kubernetes.remove
        tasks_from: drain
      # Any master can do it.
      run_once: true

- name: Restart nodes
  import_playbook: stages/restart_nodes.yml

- name: Change the nodes of pools
  import_playbook: stages/pools.yml

# The removal of a member cannot be undone. An API server that still runs with the former members could be left without one.
- name: Check that the hosts that stay no longer need those that leave
  import_playbook: stages/verify.yml

- name: Remove members from etcd
  hosts: "{{ lookup('quorate.kubernetes.plan', 'survey.etcd') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Remove the members
      ansible.builtin.import_role:
        name: quorate.kubernetes.remove
        tasks_from: members
      # Any member can do it for the others.
      run_once: true

- name: Clean up hosts of which only the etcd member leaves
  hosts: "{{ lookup('quorate.kubernetes.plan', 'cluster.leaving_etcd') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Remove etcd from the host
      ansible.builtin.import_role:
        name: quorate.kubernetes.remove
        tasks_from: clear_etcd

- name: Reset the hosts that leave
  hosts: "{{ lookup('quorate.kubernetes.plan', 'removal.reset') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Reset the host
      ansible.builtin.import_role:
        name: quorate.kubernetes.reset
        tasks_from: reset_host
      vars:
        __remove_master: "{{ cluster_topology | quorate.kubernetes.reachable_master(lookup('quorate.kubernetes.plan', 'survey.masters')) }}"
        __reset_api_volumes: "{{ hostvars[__remove_master].remove_nodes.volumes | default({}) }}"

- name: Reset the machines of pools that leave
  hosts: "{{ lookup('quorate.kubernetes.plan', 'survey.any_pool_master') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Have the agents reset their machines
      ansible.builtin.include_role:
        name: quorate.kubernetes.pools
        tasks_from: leave

- name: Delete the nodes that have left
  hosts: "{{ lookup('quorate.kubernetes.plan', 'cluster.masters') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  tasks:
    # After the drain, for which a kubelet needs the API. Before the deletion, or it could register again.
    - name: Ban the certificates of the nodes
      when: __remove_bans_after_drain | bool
      block:
        - name: Record their bans for later runs
          ansible.builtin.import_role:
            name: quorate.kubernetes.remove
            tasks_from: record
          # One record for the cluster.
          run_once: true

        - name: Add their bans to the API servers
          ansible.builtin.import_role:
            name: quorate.kubernetes.masters
            tasks_from: authorization
          vars: {__masters_planned_bans: "{{ __remove_bans.lines }}"}

        - name: Confirm their bans
          ansible.builtin.import_role:
            name: quorate.kubernetes.remove
            tasks_from: confirm_bans
          # Any master can do it.
          run_once: true

    - name: Delete the nodes
      ansible.builtin.import_role:
        name: quorate.kubernetes.remove
        tasks_from: forget_nodes
      # Any master can do it.
      run_once: true

# This run has published the pools since its observation.
- name: Observe the masters again, if the cluster has pools
  hosts: "{{ lookup('quorate.kubernetes.plan', 'cluster.masters') if lookup('quorate.kubernetes.plan', 'survey.pool_master') else [] }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Observe the master
      ansible.builtin.include_role:
        name: quorate.kubernetes.cluster
        tasks_from: observe

- name: Apply pools, labels and add-ons without the removed hosts
  import_playbook: stages/finish.yml
  vars: {__pools_hosts_have_left: true}

- name: Check that the members have left etcd
  # In check mode they are still there.
  hosts: "{{ [] if ansible_check_mode else lookup('quorate.kubernetes.plan', 'survey.etcd') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Query etcd
      ansible.builtin.import_role:
        name: quorate.kubernetes.remove
        tasks_from: verify_members
      # Any member can list all members.
      run_once: true

- name: Check that the nodes have left the API
  # In check mode they are still there.
  hosts: "{{ [] if ansible_check_mode else lookup('quorate.kubernetes.plan', 'cluster.masters') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Query the API
      ansible.builtin.import_role:
        name: quorate.kubernetes.remove
        tasks_from: verify_nodes
      # Any master can list all nodes.
      run_once: true

- name: Release the run lock
  import_playbook: stages/unlock.yml
