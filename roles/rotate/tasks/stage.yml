---
- name: Find CAs that no longer work
  quorate.kubernetes.step:
    run: _state/_pki/_rotation_step.py
    names: "{{ __rotate_chosen }}"
    stage: "{{ __rotate_stage }}"
    accept_downtime: "{{ rotate_accept_downtime }}"
    pki_directory: "{{ rotate_pki_directory }}"
    passphrase: "{{ rotate_pki_passphrase }}"
    allow_workspace: "{{ pki_allow_workspace | default(false) }}"
    everything: "{{ __rotate_everything }}"
    self_signed: "{{ rotate_to_self_signed }}"
  # It only reads: the next tasks stop programs before the CAs change.
  check_mode: true
  changed_when: false
  # One result for all hosts.
  run_once: true
  register: rotate_before
  # The other stages replace no expired CA.
  when: __rotate_stage == 'add'

- name: Check what uses kubeadm's files on an adopted host
  ansible.builtin.include_role:
    name: quorate.kubernetes.adopt
    tasks_from: guard_rotation
  when:
    - __rotate_stage == 'add' and rotate_until == 'drop' and not rotate_ignore_kubeadm_files | bool
    - __rotate_kubeadm_traces | length > 0 and 'kubelet' in ansible_facts.host_observation.components
    # Nothing may hold up the repair of a cluster that is down.
    - __rotate_expired == [] and not __rotate_stops_etcd

# API servers and members of etcd read the CAs only when they start. After these have expired, they accept each other again only when all of them have
# restarted. So they could not be restarted one at a time. They are removed, so that none starts with the old CA if this run is interrupted.
# The same holds if they run with a dropped CA of etcd whose key is lost.
- name: Stop the control plane if its CAs no longer work
  ansible.builtin.include_role:
    name: quorate.kubernetes.restore
    tasks_from: stop_control_plane
  when: "'kubernetes' in __rotate_expired or __rotate_stops_etcd"

- name: Stop etcd if its CA no longer works
  ansible.builtin.include_role:
    name: quorate.kubernetes.restore
    tasks_from: stop_etcd
  when: __rotate_stops_etcd

- name: "Change the files on the control node: {{ __rotate_stage }}"
  quorate.kubernetes.step:
    run: _state/_pki/_rotation_step.py
    names: "{{ __rotate_chosen }}"
    stage: "{{ __rotate_stage }}"
    accept_downtime: "{{ rotate_accept_downtime }}"
    ignore_outdated_clients: "{{ rotate_ignore_outdated_clients }}"
    everything: "{{ __rotate_everything }}"
    self_signed: "{{ rotate_to_self_signed }}"
    token_seconds: "{{ rotate_token_seconds }}"
    pki_directory: "{{ rotate_pki_directory }}"
    passphrase: "{{ rotate_pki_passphrase }}"
    allow_workspace: "{{ pki_allow_workspace | default(false) }}"
    days: "{{ pki_authority_days | default(omit) }}"
    key_type: "{{ pki_key_type | default(omit) }}"
  # One result for all hosts.
  run_once: true
  register: rotate_stage

# The module does not fail by itself, because its first call has to let the second one write the requests.
- name: Stop until the issuer has signed the next intermediate CA
  ansible.builtin.fail:
    msg: "{{ rotate_stage.waiting }}"
  # One result for all hosts.
  run_once: true
  when: rotate_stage.waiting is defined
