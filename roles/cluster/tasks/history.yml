---
- name: Read the records of the host
  quorate.kubernetes.history_info:
    number: "{{ cluster_history_length }}"
  register: __cluster_history

- name: List the runs
  ansible.builtin.debug:
    msg: "{{ __cluster_runs | quorate.kubernetes.call('_state/_lock/_history.py:format_newest', most=cluster_history_length) }}"
  vars:
    __cluster_runs: "{{ ansible_play_hosts | map('extract', hostvars, '__cluster_history') | map(attribute='runs', default=[]) | flatten(1) }}"
  # One list for all hosts.
  run_once: true

- name: Find the users with a valid kubeconfig
  quorate.kubernetes.step:
    run: _state/_records/_access_record_step.py
    state: listed
    pki_directory: "{{ pki_directory | default(cluster_topology.directory ~ '/pki') }}"
  register: __cluster_access
  # One list for all hosts.
  run_once: true

- name: List the users with a valid kubeconfig
  ansible.builtin.debug:
    msg: "{{ __cluster_access.lines }}"
  when: __cluster_access.lines | length > 0
  # One list for all hosts.
  run_once: true
