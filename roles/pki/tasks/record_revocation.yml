---
- name: Check the user
  ansible.builtin.import_tasks: check_user.yml

- name: Record the revocation for later runs
  quorate.kubernetes.step:
    run: _state/_records/_access_record_step.py
    state: revoked
    user: "{{ pki_user }}"
    pki_directory: "{{ pki_directory }}"
  register: __pki_revocation
