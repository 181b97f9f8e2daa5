---
- name: Plan the removal
  quorate.kubernetes.step:
    run: _plan/_rollout/_removal_plan_step.py
    hosts: "{{ __remove_hosts }}"
    members: "{{ __remove_members }}"
    dead: "{{ lookup('quorate.kubernetes.plan', 'removal.dead') }}"
    compromised: "{{ remove_compromised }}"
    abandon_volumes: "{{ remove_abandon_volumes }}"
    force: "{{ remove_force }}"
  run_once: true
  register: remove_plan
