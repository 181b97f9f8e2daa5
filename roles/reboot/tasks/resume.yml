---
- name: Wait until all components are ready after the reboot of an interrupted run
  quorate.kubernetes.components_info:
    required: true
    wait: "{{ reboot_timeout }}"
