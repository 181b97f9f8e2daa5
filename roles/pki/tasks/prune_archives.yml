---
- name: Delete the expired archives of this cluster
  quorate.kubernetes.pki_archive:
    pki_directory: "{{ pki_directory }}"
    path: "{{ __pki_archived.path }}"
    passphrase: "{{ pki_archive_passphrase }}"
    pki_passphrase: "{{ pki_passphrase }}"
    keep: "{{ pki_archive_keep }}"
    snapshot: "{{ __pki_snapshot }}"
