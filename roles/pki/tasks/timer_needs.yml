---
- name: Check that the timer has the variables of the run that installs it
  ansible.builtin.assert:
    that: __pki_timer_lacks | length == 0
    fail_msg: The timer does not get {{ __pki_timer_lacks | join(' and ') }}, which the run that installs it has.
    quiet: true
  vars:
    __pki_timer_lacks: "{{ __pki_timer_needs | reject('in', __pki_timer_has) | list }}"

- name: Check that the backups of the timer would be whole
  when: __pki_timer_saves_backups
  block:
    - name: Check that the archives have a passphrase
      ansible.builtin.assert:
        that: __pki_timer_passphrase | bool
        fail_msg: Each backup would fail, because the keys are never saved without a passphrase. Set pki_archive_passphrase.
        quiet: true

    - name: Check that the snapshots leave the members
      ansible.builtin.assert:
        that: hostvars[__pki_timer_member].etcd_snapshot_destination | default(cluster_topology.directory ~ '/snapshots') is truthy
        fail_msg: Each backup would fail, because its snapshot would stay on an etcd member. Remove the empty etcd_snapshot_destination.
        quiet: true

    - name: Check that the keys outside of the archives are confirmed
      ansible.builtin.assert:
        that: not __pki_timer_has_external_keys | bool or hostvars[__pki_timer_member].pki_archive_external_keys is defined
        fail_msg: >-
          The cluster has keys that no archive can have. Run the playbook backup, which names them, and set pki_archive_external_keys.
          If it names none, set that to [].
        quiet: true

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
