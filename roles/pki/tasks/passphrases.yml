---
- name: Encrypt the keys and the archives with the new passphrases
  quorate.kubernetes.step:
    run: _state/_pki/_passphrases_step.py
    pki_directory: "{{ pki_directory }}"
    pki_passphrase: "{{ pki_passphrase }}"
    archive_directory: "{{ pki_archive_directory }}"
    passphrase: "{{ pki_archive_passphrase }}"
    former_passphrases: "{{ rotate_former_passphrases | default([]) | quorate.kubernetes.as_list }}"
    settings: "{{ cluster_remote_settings | default({}) | quorate.kubernetes.as_mapping }}"
    allow_workspace: "{{ pki_allow_workspace }}"
  run_once: true

- name: Record the change in the cluster
  quorate.kubernetes.step:
    run: _state/_records/_cluster_records_step.py
