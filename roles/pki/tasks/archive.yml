---
- name: Save the CAs and keys in an encrypted archive
  quorate.kubernetes.step:
    run: _state/_pki/_pki_archive_step.py
    pki_directory: "{{ pki_directory }}"
    path: "{{ pki_archive_directory }}/{{ now(utc=true, fmt='%Y%m%dT%H%M%SZ') }}.pki.vault"
    passphrase: "{{ pki_archive_passphrase }}"
    pki_passphrase: "{{ pki_passphrase }}"
    # The stage backup sets it.
    confirmed_only: "{{ __pki_confirmed_only }}"
  register: __pki_archived
