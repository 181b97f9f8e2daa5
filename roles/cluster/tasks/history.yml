---
- name: Read the records of the host
  quorate.kubernetes.history_info:
    number: "{{ cluster_history_length }}"
  register: __cluster_history

- name: List the runs
  ansible.builtin.debug:
    msg: "{{ __cluster_runs | quorate.kubernetes.history_report(most=cluster_history_length) }}"
  vars:
    __cluster_runs: "{{ ansible_play_hosts | map('extract', hostvars, '__cluster_history') | map(attribute='runs', default=[]) | flatten(1) }}"
  # One list for all hosts.
  run_once: true
