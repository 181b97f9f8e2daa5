---
- name: Compare the user data with the CAs
  quorate.kubernetes.step:
    run: _operations/_pools/_user_data_step.py
    directory: "{{ pools_user_data_directory }}"
    pki_directory: "{{ pools_pki_directory }}"
    pki_passphrase: "{{ pools_pki_passphrase }}"
    unit_template: "{{ pools_agent_unit_template }}"
  run_once: true
  check_mode: true
  changed_when: false
  register: __pools_written
  when: rotate_stage.next.kubernetes | default('') == 'drop'

- name: Stop if the user data has only the old CA
  ansible.builtin.assert:
    that: rotate_ignore_outdated_clients | default(false) | bool or __pools_written.outdated | length == 0
    fail_msg: >-
      The old CA was not dropped, because new machines of pools would no longer trust the API. Run the playbook user_data, give its files to your cloud,
      and run this playbook again.
    quiet: true
  when: __pools_written is not skipped
