---
# Restores a cluster from the newest data that an etcd member still has, or from a snapshot:
# ansible-playbook quorate.kubernetes.restore -e restore_from=members
# It reports what would be lost, and asks for confirmation. etcd is restored on the members that the inventory names, which may be new hosts.
# If etcd still has its quorum, repair the cluster with remove and site instead. That loses nothing.
# Usual variables: restore_from, restore_snapshot, restore_confirmed, restore_older_keys, restore_lost_keys, restore_skip_damaged, restore_copy_of
# Manual: docs/recover.md
- name: Check the inventory and observe the hosts
  import_playbook: stages/observe.yml
  vars:
    __cluster_restores: true
    __cluster_manifests: true
    __cluster_refuses: no_start
    __cluster_playbook: {replaces_etcd: true, ignores_maintenance: true}

- name: Read the state and the data of etcd
  # Also on masters that the inventory no longer has as members.
  hosts: "{{ lookup('quorate.kubernetes.plan', 'cluster.lock') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  tasks:
    - name: Check whether etcd has quorum
      ansible.builtin.import_role:
        name: quorate.kubernetes.restore
        tasks_from: etcd_status
      when: "'etcd' in ansible_facts.host_observation.components"

    - name: Read the data
      ansible.builtin.import_role:
        name: quorate.kubernetes.restore
        tasks_from: read_member
      when: __restore_from_members or __restore_observed.member | default('', true) | length > 0

- name: Ask for confirmation, and check that the restore is possible
  hosts: "{{ lookup('quorate.kubernetes.plan', 'cluster.hosts') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Look for the snapshots of the members
      ansible.builtin.import_role:
        name: quorate.kubernetes.restore
        tasks_from: ask_members
      when: restore_snapshot | length > 0 and not __restore_is_copy
      # It asks all members.
      run_once: true

    - name: Check before anything is changed
      ansible.builtin.import_role:
        name: quorate.kubernetes.restore
        tasks_from: preflight
      # One question for all hosts.
      run_once: true

- name: Check the hosts and versions
  import_playbook: stages/preflight.yml
  vars:
    __cluster_restores: true

# The API comes up before all else. Check mode ends after the restore of etcd, so it shows all binaries and certificates now.
- name: Leave the workers for later
  hosts: "{{ [] if ansible_check_mode else lookup('quorate.kubernetes.plan', 'cluster.hosts') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Plan only for the masters and etcd nodes
      quorate.kubernetes.step:
        run: _plan/_run/_run_plan_step.py
        part: api_hosts
      # One plan for all hosts.
      run_once: true

- name: Install the binaries and certificates that the API needs
  import_playbook: stages/prepare.yml
  vars:
    __pki_restores: true
    __artifacts_later_kinds: "{{ [] if ansible_check_mode else ['node', 'containerd', 'crio', 'docker'] }}"
    __artifacts_later_files: "{{ [] if ansible_check_mode else ['kube-controller-manager', 'kube-scheduler', 'kubectl'] }}"

- name: Copy the snapshot to the members
  hosts: "{{ lookup('quorate.kubernetes.plan', 'cluster.etcd') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Copy and verify the snapshot
      ansible.builtin.import_role:
        name: quorate.kubernetes.restore
        tasks_from: copy_snapshot

- name: Stop the control planes
  hosts: "{{ lookup('quorate.kubernetes.plan', 'cluster.masters') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Check that this run still holds the run lock
      quorate.kubernetes.step:
        run: _state/_lock/_cluster_lock_step.py
        state: held
        majority: "{{ cluster_lock_majority | default(true) }}"
      # One lock for all hosts.
      run_once: true

    - name: Stop the control plane
      ansible.builtin.import_role:
        name: quorate.kubernetes.restore
        tasks_from: stop_control_plane

- name: Stop all etcd members
  # Also on hosts that the inventory no longer has as members.
  hosts: "{{ lookup('quorate.kubernetes.plan', 'cluster.hosts') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  tasks:
    # Snapshots do not have its Events. The plan that follows bootstraps it again.
    - name: Remove the etcd for Events
      ansible.builtin.include_role:
        name: quorate.kubernetes.etcd
        tasks_from: remove_events
      when: "'etcd-events' in ansible_facts.host_observation.components or inventory_hostname in cluster_topology.etcd_events_urls"

    - name: Stop the member
      ansible.builtin.import_role:
        name: quorate.kubernetes.restore
        tasks_from: stop_etcd

- name: Keep the writes that etcd has accepted since its data was read
  hosts: "{{ [] if ansible_check_mode else lookup('quorate.kubernetes.plan', 'cluster.lock') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Read the stopped members again
      ansible.builtin.import_role:
        name: quorate.kubernetes.restore
        tasks_from: read_again
      when: __restore_from_members

- name: Restore etcd on all members
  hosts: "{{ lookup('quorate.kubernetes.plan', 'cluster.etcd') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Restore the member
      ansible.builtin.import_role:
        name: quorate.kubernetes.etcd
        tasks_from: restore
      vars:
        # Imported roles share their defaults in a play, so the default of the role restore applies here.
        etcd_restore_path: "{{ restore_path }}"
        __etcd_minimum_revision: "{{ __restore_source.minimum_revision }}"
        __etcd_replaces: "{{ __restore_survivors.replaces }}"

    - name: Delete the copy of the snapshot
      ansible.builtin.import_role:
        name: quorate.kubernetes.restore
        tasks_from: clean_up

    - name: Start the etcd for Events
      ansible.builtin.include_role:
        name: quorate.kubernetes.restore
        tasks_from: start_events
      # Check mode has not removed the former one.
      when: cluster_topology.etcd_events_urls | length > 0 and not ansible_check_mode

- name: Bring the API up
  hosts: "{{ [] if ansible_check_mode else lookup('quorate.kubernetes.plan', 'cluster.masters') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Offer the virtual address
      ansible.builtin.include_role:
        name: quorate.kubernetes.workers
        tasks_from: start_virtual_address
      when: cluster_topology.api.virtual_address | length > 0

    - name: Start the API server
      ansible.builtin.import_role:
        name: quorate.kubernetes.masters
        tasks_from: start_api_server

- name: Keep pods off the hosts that are out, before the scheduler starts
  hosts: "{{ [] if ansible_check_mode else lookup('quorate.kubernetes.plan', 'cluster.masters')[:1] }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Cordon their nodes
      ansible.builtin.include_role:
        name: quorate.kubernetes.restore
        tasks_from: cordon
      when: cluster_topology.maintenance | length > 0

- name: Stop the nodes that have new addresses or subnets
  hosts: "{{ lookup('quorate.kubernetes.plan', 'cluster.nodes') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  tasks:
    - name: Stop the node
      ansible.builtin.import_role:
        name: quorate.kubernetes.restore
        tasks_from: stop_moved_node

# The hosts have changed since they were observed. In check mode they have not, so nothing can be predicted from here on.
- name: Observe the hosts again
  import_playbook: stages/observe_hosts.yml
  when: not ansible_check_mode  # it needs the restored state

- name: Install the other binaries and certificates
  import_playbook: stages/prepare.yml
  vars: {__pki_restores: true}
  when: not ansible_check_mode  # it needs the restored state

- name: Plan the changes
  import_playbook: stages/plan.yml
  when: not ansible_check_mode  # it needs the restored state

- name: Change etcd and the control plane
  import_playbook: stages/control_plane.yml
  when: not ansible_check_mode  # it needs the restored state

- name: Restart the components that cached the former state
  hosts: "{{ lookup('quorate.kubernetes.plan', 'cluster.nodes') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  tasks:
    - name: Restart kubelet and the network components
      ansible.builtin.import_role:
        name: quorate.kubernetes.restore
        tasks_from: restart_nodes

- name: Change the nodes
  import_playbook: stages/nodes.yml
  when: not ansible_check_mode  # it needs the restored state

- name: Publish the pools
  import_playbook: stages/pools.yml
  # The snapshot has Nodes of pools whose machines may be gone. The next play finds out.
  vars: {__pools_publishes_only: true}
  when: not ansible_check_mode  # it needs the restored state

- name: Wait for the other Nodes of the snapshot
  # Check mode lacks the restored state.
  hosts: "{{ [] if ansible_check_mode else lookup('quorate.kubernetes.plan', 'cluster.masters')[:1] }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Wait until each Node reports to the restored API, or is NotReady
      ansible.builtin.import_role:
        name: quorate.kubernetes.restore
        tasks_from: await_nodes

- name: Apply pools, labels and add-ons
  import_playbook: stages/finish.yml
  when: not ansible_check_mode  # it needs the restored state

- name: Wait until DNS is in sync with the restored API
  hosts: "{{ [] if ansible_check_mode else lookup('quorate.kubernetes.plan', 'cluster.masters')[:1] }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Ask each DNS server for a new Service
      ansible.builtin.import_role:
        name: quorate.kubernetes.addons
        tasks_from: await_restored_dns

- name: Check that the run has completed its plan
  import_playbook: stages/verify.yml
  when: not ansible_check_mode  # it needs the restored state

# Until now, no master may have run with them. Only keys that masters have confirmed go to the remote.
- name: Let the restored masters confirm the keys
  hosts: "{{ [] if ansible_check_mode else lookup('quorate.kubernetes.plan', 'cluster.masters') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Check the keys against the masters again
      ansible.builtin.import_role:
        name: quorate.kubernetes.cluster
        tasks_from: witness
      vars: {__cluster_asks_again: true, __cluster_purpose: report}

- name: Release the run lock
  import_playbook: stages/unlock.yml
  vars:
    __unlock_done: ["etcd is restored, and the API serves the restored data."]
    __unlock_next:
      - >-
        {{ 'review the held workloads, and start them with: kubectl delete validatingadmissionpolicybinding quorate-copy-hold'
        if restore_copy_of | default('') else 'run the playbook smoke_test to test the cluster with pods, and then the playbook backup.' }}
