---
- name: Record that the members have joined again
  quorate.kubernetes.step:
    run: _operations/_heal/_heal_step.py
    directory: "{{ __heal_directory }}"
    rejoin: "{{ __heal_decided.rejoin }}"
    state: rejoined
  # One record for all hosts.
  run_once: true
