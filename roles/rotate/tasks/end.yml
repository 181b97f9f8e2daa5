---
- name: Note that all hosts have applied the last stage
  quorate.kubernetes.step:
    run: _state/_pki/_rotation_step.py
    names: "{{ __rotate_chosen }}"
    stage: end
    pki_directory: "{{ rotate_pki_directory }}"
    passphrase: "{{ rotate_pki_passphrase }}"
    allow_workspace: "{{ pki_allow_workspace | default(false) }}"
  run_once: true
  register: __rotate_end

- name: Note that the pools need new user data
  quorate.kubernetes.step:
    run: _report/_summary_step.py
    next: ["run the playbook user_data, and give its files to your cloud. Until then, no new machine can join a pool."]
    state: noted
  run_once: true
  when: "'pool_tokens' in __rotate_end.ended and cluster_topology.pools | length > 0"

- name: Note what is left to do
  quorate.kubernetes.step:
    run: _report/_summary_step.py
    next: ["{{ rotate_stage.postponed }}"]
    state: noted
  run_once: true
  # It has no result if the last stage was left out.
  when: rotate_stage.postponed | default('') | length > 0

- name: Note how the recovery of a lost pki goes on
  quorate.kubernetes.step:
    run: _report/_summary_step.py
    next:
      - restart the workloads that use the API, and give users new kubeconfigs. They then trust the old and the new CA.
      - run this command again, with -e rotate_ignore_outdated_clients=true in place of rotate_until. Until then no backup is whole.
    state: noted
  run_once: true
  when: __rotate_recovers

- name: Report whether a backup follows
  ansible.builtin.debug:
    msg: "{{ __rotate_backup_follows if pki_archive_passphrase | default(rotate_pki_passphrase) | length > 0 else __rotate_no_backup }}"
  # A preview has rotated nothing.
  when: not ansible_check_mode and not __rotate_recovers
