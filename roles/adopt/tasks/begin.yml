---
- name: Check the hosts
  quorate.kubernetes.step:
    run: _operations/_adoption/_adoption_plan_step.py
    goal: preflight
  # One report for all hosts.
  run_once: true

# Before the record, so that a missing file leaves no half adopted cluster.
- name: Fetch and verify the binaries
  ansible.builtin.include_role:
    name: quorate.kubernetes.artifacts
    tasks_from: fetch
  when: __adopt_plan.needs_survey

- name: Keep copies of kubeadm's files, and record the adoption
  quorate.kubernetes.adopted_host:
    host: "{{ __adopt_host }}"
    state: begun
    admission:
      since: "{{ now().timestamp() | int }}"
      fixed: "{{ __adopt_compared.frozen_settings[inventory_hostname] if __adopt_plan.needs_survey else {} }}"
      daemon_sets: "{{ __adopt_daemon_sets }}"
  when: __adopt_plan.masters + __adopt_plan.nodes != []
