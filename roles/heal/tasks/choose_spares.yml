---
- name: Choose a spare for each dead member
  quorate.kubernetes.step:
    run: _operations/_heal/_spares_step.py
    dead: "{{ __heal_decided.dead }}"
    data: "{{ __heal_data }}"
  # One choice for all hosts.
  run_once: true
  register: heal_spares

- name: Take the run lock, and compute the topology with the spares
  ansible.builtin.include_role:
    name: quorate.kubernetes.cluster
    tasks_from: lock
  vars:
    __cluster_lock: true
    __cluster_purpose: use  # etcd is healed also while no master answers
    __cluster_replaced: "{{ heal_spares.pairs }}"
    __cluster_run: "{{ cluster_topology.run }}"

- name: Decide which spares join, and which API servers get their addresses
  quorate.kubernetes.step:
    run: _plan/_run/_run_plan_step.py
    part: replacement
    healing:
      # A promoted spare goes through the steps of joining again, which skip what is done.
      voters: "{{ __heal_decided.voters | reject('in', __heal_decided.promoted) | list }}"
      resumes: "{{ heal_spares.resumes }}"
  # One plan for all hosts.
  run_once: true

- name: Decide which members with damaged data join again
  quorate.kubernetes.step:
    run: _plan/_run/_run_plan_step.py
    part: rejoin
    healing:
      rejoin: "{{ __heal_decided.rejoin }}"
  # One plan for all hosts.
  run_once: true

# Before the first change, so that the next check continues an interrupted attempt, and counts one that fails.
- name: Record the attempt
  quorate.kubernetes.step:
    run: _operations/_heal/_heal_step.py
    directory: "{{ __heal_directory }}"
    rejoin: "{{ __heal_decided.rejoin }}"
    state: rejoining
  # One record for all hosts.
  run_once: true
