---
- name: Keep the CAs, keys and records in the backup storage
  quorate.kubernetes.step:
    run: _state/_remote/_remote_state_step.py
    pki_directory: "{{ pki_directory }}"
    passphrase: "{{ pki_archive_passphrase }}"
    pki_passphrase: "{{ pki_passphrase }}"
    settings: "{{ cluster_remote_settings | default({}) | quorate.kubernetes.as_mapping }}"
    required: "{{ __pki_remote_required }}"
  # They are files of the control node.
  run_once: true
