---
- name: Record that the host is back
  quorate.kubernetes.step:
    run: _plan/_maintenance/_maintenance_record_step.py
    hosts: ["{{ __maintenance_host }}"]
    state: absent
  register: __maintenance_ended

- name: Note that the host is back
  quorate.kubernetes.step:
    run: _report/_summary_step.py
    done: ["{{ __maintenance_host }} {{ 'is back in service' if __maintenance_ended.changed else 'is in service, and was not out' }}."]
    next: "{{ [__maintenance_upgrade] if __maintenance_is_unchanged else [] }}"
    state: noted
  run_once: true
  vars:
    __maintenance_is_unchanged: "{{ __maintenance_ended.changed and not lookup('quorate.kubernetes.plan', 'maintenance.applies_inventory') }}"
  when: not ansible_check_mode  # a preview has brought nothing back
