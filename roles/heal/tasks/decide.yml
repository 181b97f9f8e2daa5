---
- name: Decide whether a member is replaced
  quorate.kubernetes.step:
    run: _operations/_heal/_heal_step.py
    directory: "{{ __heal_directory }}"
    members: "{{ cluster_topology.etcd }}"
    spares: "{{ cluster_topology.etcd_spares }}"
    replaced: "{{ cluster_topology.etcd_replaced }}"
    in_maintenance: "{{ cluster_topology.maintenance }}"
    version: "{{ cluster_topology.versions.etcd }}"
    views: "{{ __heal_views }}"
    events_views: "{{ __heal_events_views }}"
    after: "{{ heal_after if __heal_patient else 0 }}"
    cooldown: "{{ heal_cooldown if __heal_patient else 0 }}"
    per_day: "{{ heal_per_day if __heal_patient else 0 }}"
    has_hook: "{{ 'new_spare' in cluster_topology.hooks and not __heal_has_called_hook }}"
    remember: "{{ __heal_patient }}"
  # One decision for all hosts.
  run_once: true
  register: __heal_decided

- name: Report the decision
  ansible.builtin.debug:
    msg: "Decided to {{ __heal_decided.decision.action | replace('nothing', 'do nothing') }}: {{ __heal_decided.decision.reason }}"
  # One decision for all hosts.
  run_once: true

- name: Stop if members cannot be replaced safely
  ansible.builtin.assert:
    that: __heal_decided.decision.action != 'refuse'
    # The hook new_spare may have ordered machines before this decision.
    fail_msg: "No member was replaced. {{ __heal_decided.decision.reason }}"
    quiet: true
  # One decision for all hosts.
  run_once: true
  when: heal_mode != 'look'

- name: Put the decision into the plan of the run
  ansible.builtin.import_tasks: plan.yml
