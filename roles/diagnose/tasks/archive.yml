---
- name: Collect the diagnosis
  quorate.kubernetes.step:
    run: _operations/_diagnosis/_diagnosis_step.py
    state: "{{ __diagnose_state }}"
    directory: "{{ diagnose_directory }}"
    history_length: "{{ cluster_history_length | default(20) }}"
    hosts: "{{ diagnose_hosts | quorate.kubernetes.as_list }}"
    pki_directory: "{{ diagnose_pki_directory }}"
    pki_passphrase: "{{ diagnose_pki_passphrase }}"
  # One archive for all hosts.
  run_once: true
