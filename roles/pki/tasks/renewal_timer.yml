---
- name: Install or remove the timer
  quorate.kubernetes.timer:
    name: "{{ pki_renewal_unit }}"
    service: "{{ lookup('ansible.builtin.template', pki_renewal_unit_template) }}"
    timer: "{{ lookup('ansible.builtin.template', pki_renewal_timer_template) }}"
    # The record of managed units is for hosts of the cluster only.
    record: false
    state: "{{ 'started' if pki_renewal_timer | bool else 'absent' }}"
  vars:
    __pki_timer: "{{ __pki_renewal_timer }}"
