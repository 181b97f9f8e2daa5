---
# cluster_window_end is read each time, so an expression can move the end while the run works.
- name: "Keep the run within its window: {{ __cluster_window_state }}"
  quorate.kubernetes.step:
    run: _plan/_run/_window_step.py
    state: "{{ __cluster_window_state }}"
    end: "{{ cluster_window_end }}"
    timezone: "{{ cluster_window_timezone }}"
    file: "{{ cluster_window_file }}"
    before: "{{ __cluster_window_before or omit }}"
    hosts: "{{ __cluster_window_hosts }}"
  # One window for all hosts.
  run_once: true
