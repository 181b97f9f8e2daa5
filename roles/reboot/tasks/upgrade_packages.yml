---
- name: Upgrade the packages
  quorate.kubernetes.builtin:
    module: package
    arguments:
      name: "*"
      state: latest
  when: reboot_upgrade_packages | bool
