---
- name: Delete the record of the reboot
  quorate.kubernetes.builtin:
    module: file
    arguments:
      path: "{{ __reboot_record }}"
      state: absent
