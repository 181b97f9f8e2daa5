---
# A timer of the control node that runs a playbook. The caller sets __pki_timer, as in vars/main/timers.yml.
- name: Install or remove the timer
  quorate.kubernetes.timer:
    name: "{{ __pki_timer.unit }}"
    service: "{{ lookup('ansible.builtin.template', __pki_timer.unit_template) }}"
    timer: "{{ lookup('ansible.builtin.template', __pki_timer.timer_template) }}"
    # The record of managed units is for hosts of the cluster only.
    record: false
    state: "{{ 'started' if __pki_timer.installed | bool else 'absent' }}"
