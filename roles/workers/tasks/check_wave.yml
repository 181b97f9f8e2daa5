---
- name: Read the limits again, because pods have moved
  ansible.builtin.import_tasks: read_limits.yml

- name: Decide which nodes change together
  quorate.kubernetes.run_plan:
    part: wave
    hosts: "{{ __workers_wave }}"
  # One plan for all hosts.
  run_once: true
