---
- name: Wait until all components are ready after the boot
  quorate.kubernetes.components_info:
    required: true
    wait: "{{ reboot_timeout }}"
