---
- name: Install or remove the timer for backups
  ansible.builtin.import_tasks: timer.yml
  vars:
    __pki_timer: "{{ __pki_backup_timer }}"
