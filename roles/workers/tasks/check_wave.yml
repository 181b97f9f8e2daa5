---
- name: Read the limits again, because pods have moved
  ansible.builtin.import_tasks: read_limits.yml

- name: Decide which nodes change together
  quorate.kubernetes.step:
    run: _plan/_run/_run_plan_step.py
    part: wave
    hosts: "{{ __workers_wave }}"
  # One plan for all hosts.
  run_once: true
