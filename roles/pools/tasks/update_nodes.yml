---
- name: Read the nodes
  quorate.kubernetes.nodes_info:
    server: "{{ __pools_server }}"
    pki_directory: "{{ pools_pki_directory }}"
    pki_passphrase: "{{ pools_pki_passphrase }}"
    pool_revisions: "{{ __pools_revisions }}"
  register: __pools_read

- name: Note that pods wait for a worker
  quorate.kubernetes.step:
    run: _report/_summary_step.py
    next: [boot a machine with the file that the playbook user_data writes. Your pods stay Pending until a pool has a node.]
    state: noted
  run_once: true
  when: not cluster_topology.workers and __pools_staying | length <= cluster_topology.masters | length

- name: Give the nodes the labels and taints of their pools
  quorate.kubernetes.node:
    server: "{{ __pools_server }}"
    pki_directory: "{{ pools_pki_directory }}"
    pki_passphrase: "{{ pools_pki_passphrase }}"
    nodes: "{{ __pools_plan.properties }}"
    skip_missing: true
    wait_timeout: 10
  when: __pools_plan.properties | length > 0

- name: Look for a canary among the workers of the inventory
  ansible.builtin.include_role:
    name: quorate.kubernetes.upgrade
    tasks_from: check_canaries
  when:
    - lookup('quorate.kubernetes.plan', 'survey').maybe_canaries | length > 0
    - (__pools_plan.batches + __pools_plan.not_ready) | length > 0

- name: Make room for pods on the nodes of the inventory
  ansible.builtin.include_role:
    name: quorate.kubernetes.addons
    tasks_from: make_room
  when: __pools_drained_batches | length > 0 and not lookup('quorate.kubernetes.plan', 'run.drains_hosts')

- name: Read what limits the waves
  ansible.builtin.include_role:
    name: quorate.kubernetes.workers
    tasks_from: read_limits
  when: __pools_plan.drains_in_waves

- name: Read which applications are ready
  quorate.kubernetes.applications_info:
    server: "{{ __pools_server }}"
    pki_directory: "{{ pools_pki_directory }}"
    pki_passphrase: "{{ pools_pki_passphrase }}"
    drains: "{{ lookup('quorate.kubernetes.call', '_plan/_run/_drains.py:describe_batches', __pools_drained_batches, nodes=__pools_read.nodes) }}"
  when: __pools_drained_batches | length > 0

# The canaries come first.
- name: Update each wave
  ansible.builtin.include_tasks: begin_wave.yml
  loop: "{{ __pools_plan.batches }}"
  loop_control:
    loop_var: __pools_wave

# Last, so that they get no revision with which others have failed.
- name: Release the revision to nodes that are not ready, which apply it when they can
  quorate.kubernetes.pool_nodes:
    server: "{{ __pools_server }}"
    pki_directory: "{{ pools_pki_directory }}"
    pki_passphrase: "{{ pools_pki_passphrase }}"
    names: "{{ __pools_plan.not_ready }}"
    revisions: "{{ __pools_revisions }}"
    wait: "{{ __pools_waits_for_all }}"
    wait_timeout: "{{ pools_ready_timeout }}"
  when: __pools_plan.not_ready | length > 0 and not __pools_are_postponed
