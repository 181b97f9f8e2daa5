---
- name: Record that the host is back
  quorate.kubernetes.maintenance_record:
    hosts: ["{{ __maintenance_host }}"]
    state: absent
  register: __maintenance_ended

- name: Note that the host is back
  quorate.kubernetes.summary:
    done: ["{{ __maintenance_host }} {{ 'is back in service' if __maintenance_ended.changed else 'is in service, and was not out' }}."]
    next: "{{ [__maintenance_upgrade] if __maintenance_is_unchanged else [] }}"
    state: noted
  vars:
    __maintenance_is_unchanged: "{{ __maintenance_ended.changed and not lookup('quorate.kubernetes.plan', 'maintenance.applies_inventory') }}"
  when: not ansible_check_mode  # a preview has brought nothing back
