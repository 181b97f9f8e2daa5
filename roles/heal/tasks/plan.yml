---
- name: Decide which hosts take part
  quorate.kubernetes.step:
    run: _plan/_run/_run_plan_step.py
    part: healing
    healing:
      action: "{{ 'look' if heal_mode == 'look' else __heal_decided.decision.action }}"
      needs_machines: "{{ __heal_decided.machines | length > 0 }}"
      unreachable: "{{ __heal_decided.unreachable_members }}"
  # One plan for all hosts.
  run_once: true
