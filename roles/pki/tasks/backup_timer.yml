---
- name: Install or remove the timer
  quorate.kubernetes.timer:
    name: "{{ pki_backup_unit }}"
    service: "{{ lookup('ansible.builtin.template', pki_backup_unit_template) }}"
    timer: "{{ lookup('ansible.builtin.template', pki_backup_timer_template) }}"
    # The record of managed units is for hosts of the cluster only.
    record: false
    state: "{{ 'started' if pki_backup_timer | bool else 'absent' }}"
  vars:
    __pki_timer: "{{ __pki_backup_timer }}"
