---
- name: Warn if the timer would save no keys
  ansible.builtin.debug:
    msg: >-
      The timer saves only snapshots, because keys are never saved without a passphrase. Without the keys, nobody can read the Secrets in a
      snapshot. Set pki_archive_passphrase.
  when: pki_backup_timer | bool and not __pki_timer_passphrase | bool

- name: Install or remove the timer for backups
  ansible.builtin.import_tasks: timer.yml
  vars:
    __pki_timer: "{{ __pki_backup_timer }}"
