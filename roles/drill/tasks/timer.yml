---
- name: Install or remove the timer for drills
  ansible.builtin.import_role:
    name: quorate.kubernetes.pki
    tasks_from: timer
  vars:
    __pki_timer: "{{ __drill_timer }}"
