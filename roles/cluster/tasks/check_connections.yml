---
# __cluster_check is the stage of the module connection_probe. Peers outside of the limit take each step too, and only read.
- name: Prepare the host for the connections of its peers
  quorate.kubernetes.connection_probe:
    stage: "{{ __cluster_check }}"
    step: begin

- name: Ask the peers outside of the limit where they listen
  quorate.kubernetes.connection_probe:
    stage: "{{ __cluster_check }}"
    step: begin
  delegate_to: "{{ item }}"  # the limit leaves it out
  loop: "{{ lookup('quorate.kubernetes.plan', 'connections.outside') }}"
  # Once for each peer.
  run_once: true

- name: Connect to the peers
  quorate.kubernetes.connection_probe:
    stage: "{{ __cluster_check }}"
    step: connect

- name: Connect from the peers outside of the limit
  quorate.kubernetes.connection_probe:
    stage: "{{ __cluster_check }}"
    step: connect
  delegate_to: "{{ item }}"  # the limit leaves it out
  loop: "{{ lookup('quorate.kubernetes.plan', 'connections.outside') }}"
  # Once for each peer.
  run_once: true

- name: End the check on the host
  quorate.kubernetes.connection_probe:
    stage: "{{ __cluster_check }}"
    step: end

- name: Ask the peers outside of the limit whether they still listen
  quorate.kubernetes.connection_probe:
    stage: "{{ __cluster_check }}"
    step: end
  delegate_to: "{{ item }}"  # the limit leaves it out
  loop: "{{ lookup('quorate.kubernetes.plan', 'connections.outside') }}"
  # Once for each peer.
  run_once: true

- name: Check that the hosts reach each other
  quorate.kubernetes.step:
    run: _observe/_connections/_connection_check_step.py
    stage: "{{ __cluster_check }}"
  register: __cluster_connections
  # One verdict for all hosts.
  run_once: true

- name: Leave out a few workers that do not reach the others
  ansible.builtin.add_host:
    name: "{{ item.key }}"
    groups: workers_left_out
    __cluster_reason: "{{ item.value }}"
  loop: "{{ __cluster_connections.left_out | dict2items }}"
  loop_control:
    label: "{{ item.key }}"
  changed_when: false
