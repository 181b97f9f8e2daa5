---
- name: Delete the expired archives of this cluster
  quorate.kubernetes.step:
    run: _state/_pki/_pki_archive_step.py
    pki_directory: "{{ pki_directory }}"
    path: "{{ __pki_archived.path }}"
    passphrase: "{{ pki_archive_passphrase }}"
    pki_passphrase: "{{ pki_passphrase }}"
    keep: "{{ pki_archive_keep }}"
    snapshot: "{{ __pki_snapshot }}"
