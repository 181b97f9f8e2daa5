---
# The comparisons of all later stages. Their modules note what differs: see plugins/plugin_utils/_run/_preview.py.
- name: Preview the CAs, and find the workers without changes
  hosts: "{{ lookup('quorate.kubernetes.plan', 'preview.cluster.hosts') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  check_mode: true
  diff: false
  tasks:
    # Imported, because an include with run_once would give its facts only to the first host.
    - name: Check the CAs
      ansible.builtin.import_role:
        name: quorate.kubernetes.pki
        tasks_from: authorities
      # They are files of the control node.
      run_once: true

    - name: Compare the workers that are alike
      ansible.builtin.include_role:
        name: quorate.kubernetes.cluster
        tasks_from: decide
      vars:
        __cluster_part: preview_survey
      # One plan for all hosts.
      run_once: true

- name: Preview the operating system
  hosts: "{{ lookup('quorate.kubernetes.plan', 'preview.survey.prepare_system') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  check_mode: true
  diff: false
  tasks:
    - name: Compare packages and firewall
      ansible.builtin.include_role:
        name: quorate.kubernetes.node
        tasks_from: preview

- name: Preview programs and certificates
  hosts: "{{ lookup('quorate.kubernetes.plan', 'preview.survey.to_compare') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  check_mode: true
  diff: false
  tasks:
    - name: Compare the programs
      ansible.builtin.include_role:
        name: quorate.kubernetes.artifacts
        tasks_from: fetch

    - name: Compare the certificates
      ansible.builtin.include_role:
        name: quorate.kubernetes.pki
        tasks_from: certificates

- name: Preview etcd
  hosts: "{{ lookup('quorate.kubernetes.plan', 'preview.cluster.etcd') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  check_mode: true
  diff: false
  tasks:
    - name: Compare the member
      ansible.builtin.include_role:
        name: quorate.kubernetes.etcd
        tasks_from: plan

- name: Preview the etcd for Events
  hosts: "{{ lookup('quorate.kubernetes.plan', 'preview.survey.with_events') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  check_mode: true
  diff: false
  tasks:
    - name: Compare the member
      ansible.builtin.include_role:
        name: quorate.kubernetes.etcd
        tasks_from: plan_events

- name: Preview the optional components of hosts that only run etcd
  hosts: "{{ lookup('quorate.kubernetes.plan', 'preview.survey.with_options') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  check_mode: true
  diff: false
  tasks:
    - name: Compare the optional components
      ansible.builtin.include_role:
        name: quorate.kubernetes.etcd
        tasks_from: plan_options

- name: Preview the control plane and its objects
  hosts: "{{ lookup('quorate.kubernetes.plan', 'preview.cluster.masters') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  check_mode: true
  diff: false
  tasks:
    - name: Compare the control plane
      ansible.builtin.include_role:
        name: quorate.kubernetes.masters
        tasks_from: plan

    - name: Compare the access rules
      ansible.builtin.include_role:
        name: quorate.kubernetes.addons
        tasks_from: access
      # They belong to the cluster.
      run_once: true

    - name: Compare the objects of the CNI
      ansible.builtin.include_role:
        name: quorate.kubernetes.addons
        tasks_from: network
      when: cluster_topology.network.is_own
      # They belong to the cluster.
      run_once: true

    - name: Compare the objects of the cloud controller manager
      ansible.builtin.include_role:
        name: quorate.kubernetes.addons
        tasks_from: cloud_controller
      when: cluster_topology.has_cloud_provider
      # They belong to the cluster.
      run_once: true

    - name: Compare the add-ons
      ansible.builtin.include_role:
        name: quorate.kubernetes.addons
        tasks_from: apply
      # They belong to the cluster.
      run_once: true

- name: Preview the nodes
  hosts: "{{ lookup('quorate.kubernetes.plan', 'preview.survey.nodes_to_compare') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  check_mode: true
  diff: false
  tasks:
    - name: Compare the node
      ansible.builtin.include_role:
        name: quorate.kubernetes.workers
        tasks_from: plan

- name: Preview the labels
  hosts: "{{ lookup('quorate.kubernetes.plan', 'preview.cluster.nodes') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  check_mode: true
  diff: false
  tasks:
    - name: Compare the labels
      ansible.builtin.include_role:
        name: quorate.kubernetes.addons
        tasks_from: preview_nodes
      # One request for all nodes of this run.
      run_once: true

- name: Preview the drains
  hosts: "{{ lookup('quorate.kubernetes.plan', 'preview.cluster.hosts') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  check_mode: true
  diff: false
  tasks:
    - name: Decide what happens to each host
      ansible.builtin.include_role:
        name: quorate.kubernetes.cluster
        tasks_from: decide
      vars:
        __cluster_part: preview_changes
        __cluster_compared: [control_plane, etcd, nodes]
      # One plan for all hosts.
      run_once: true

- name: Preview the users and the network in etcd
  hosts: "{{ lookup('quorate.kubernetes.plan', 'preview.changes.store_network') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  check_mode: true
  diff: false
  tasks:
    - name: Compare the pod network
      ansible.builtin.include_role:
        name: "quorate.kubernetes.{{ cluster_topology.network.plugin }}"
        tasks_from: network
      # The keys belong to the cluster.
      run_once: true

    - name: Compare the users of the etcd for Events
      ansible.builtin.include_role:
        name: quorate.kubernetes.etcd
        tasks_from: protect_events
      when: lookup('quorate.kubernetes.plan', 'preview.changes.protect_events') | length > 0
      # They belong to the cluster.
      run_once: true

- name: Preview the pools
  hosts: "{{ lookup('quorate.kubernetes.plan', 'preview.survey.any_pool_master') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  check_mode: true
  diff: false
  tasks:
    - name: Compare the pools that the inventory no longer has
      ansible.builtin.include_role:
        name: quorate.kubernetes.pools
        tasks_from: delete
      when: lookup('quorate.kubernetes.plan', 'survey.former_pools') | length > 0

    - name: Compare the pools and their nodes
      ansible.builtin.include_role:
        name: quorate.kubernetes.pools
        tasks_from: preview
      when: lookup('quorate.kubernetes.plan', 'survey.pool_master') | length > 0
