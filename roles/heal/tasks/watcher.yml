---
- name: Install or remove the watcher
  quorate.kubernetes.timer:
    name: "{{ __heal_watcher_name }}"
    service: "{{ __heal_watcher_service }}"
    timer: "{{ lookup('ansible.builtin.template', heal_watcher_timer_template) }}"
    # The record of managed units is for hosts of the cluster only.
    record: false
    state: "{{ 'started' if heal_watcher | bool else 'absent' }}"

- name: Note that the timer has another name
  quorate.kubernetes.step:
    run: _report/_summary_step.py
    next: ["use the name {{ __heal_watcher_name }} with systemctl and journalctl. When it was installed, another inventory had {{ heal_watcher_unit }}."]
    state: noted
  run_once: true
  when: heal_watcher | bool and __heal_watcher_name != heal_watcher_unit
