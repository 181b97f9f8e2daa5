---
- name: Load the settings of pki
  ansible.builtin.import_role:
    name: quorate.kubernetes.pki
    tasks_from: definition
    public: true

- name: Check that the run replaces all CAs
  ansible.builtin.assert:
    that: rotate_only | length == 0
    fail_msg: Nothing was changed. Leave out rotate_only, because the keys of all CAs are lost.
    quiet: true
  # One answer for all hosts.
  run_once: true

- name: Read the CAs and keys of the master
  quorate.kubernetes.master_keys_info:
  # The next task names the masters without an answer.
  ignore_unreachable: true
  register: __rotate_master_keys

- name: Rebuild the directory
  quorate.kubernetes.step:
    run: _operations/_rebuild/_rebuilt_pki_step.py
    lost: "{{ rotate_lost }}"
    pki_directory: "{{ rotate_pki_directory }}"
    passphrase: "{{ rotate_pki_passphrase }}"
    archive_directory: "{{ pki_archive_directory }}"
    archive_passphrase: "{{ pki_archive_passphrase }}"
    key_type: "{{ pki_key_type }}"
    allow_workspace: "{{ pki_allow_workspace }}"
  # One directory for all hosts.
  run_once: true
