---
- name: "Handle the plan files: {{ __upgrade_plan_state }}"
  quorate.kubernetes.step:
    run: _plan/_run/_plan_file_step.py
    state: "{{ __upgrade_plan_state }}"
    playbook: "{{ lookup('quorate.kubernetes.plan', 'cluster.playbook.name') }}"
    pki_directory: "{{ upgrade_pki_directory }}"
    pki_passphrase: "{{ upgrade_pki_passphrase }}"
  # One plan for all hosts.
  run_once: true
