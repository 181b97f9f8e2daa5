---
- name: Check that the timer has the variables of the run that installs it
  ansible.builtin.assert:
    that: __pki_timer_lacks | length == 0
    fail_msg: The timer does not get {{ __pki_timer_lacks | join(' and ') }}, which the run that installs it has.
    quiet: true
  vars:
    __pki_timer_lacks: "{{ __pki_timer_needs | reject('in', __pki_timer_has) | list }}"

- name: Check that the timer can read the backup storage
  ansible.builtin.assert:
    that: not cluster_topology.remote.problem | default('')
    fail_msg: "{{ cluster_topology.remote.problem | default('') }}"
    quiet: true

- name: Log in to one master after the other
  quorate.kubernetes.builtin:
    module: ping
  delegate_to: "{{ item }}"  # one is enough, because a master may be down
  loop: "{{ cluster_topology.masters }}"
  loop_control:
    break_when: __pki_login.ping is defined
  # The next task reports it.
  ignore_errors: true
  ignore_unreachable: true
  register: __pki_login

- name: Check that the timer reaches a master
  ansible.builtin.assert:
    that: __pki_login.results | selectattr('ping', 'defined') | list | length > 0
    fail_msg: The timer cannot log in to any master. It has no SSH agent, and cannot ask for a password. Set ansible_ssh_private_key_file.
    quiet: true
