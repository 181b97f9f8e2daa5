---
- name: Install or remove the timer for renewals
  ansible.builtin.import_tasks: timer.yml
  vars:
    __pki_timer: "{{ __pki_renewal_timer }}"
