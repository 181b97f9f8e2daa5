---
- name: Choose the member with the newest data
  quorate.kubernetes.step:
    run: _operations/_backup/_etcd_survivors_step.py
    members: "{{ __restore_members }}"
    snapshot_directory: "{{ __restore_snapshots }}"
    pki_directory: "{{ __restore_pki_directory }}"
    pki_passphrase: "{{ pki_passphrase | default('') }}"
    remote_settings: "{{ cluster_remote_settings | default({}) | quorate.kubernetes.as_mapping }}"
    state: "{{ 'saved' if __restore_saves else 'chosen' }}"
  # One choice for all members.
  run_once: true
  register: __restore_survivors
