---
- name: Save the CAs and keys in an encrypted archive
  quorate.kubernetes.pki_archive:
    pki_directory: "{{ pki_directory }}"
    path: "{{ pki_archive_directory }}/{{ now(utc=true, fmt='%Y%m%dT%H%M%SZ') }}.pki.vault"
    passphrase: "{{ pki_archive_passphrase }}"
    keep: "{{ pki_archive_keep }}"
  register: __pki_archived
