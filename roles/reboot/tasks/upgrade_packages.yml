---
- name: Upgrade the packages
  quorate.kubernetes.builtin:
    module: package
    arguments:
      name: "*"
      state: latest
  # needrestart would restart services before the drain.
  environment: {NEEDRESTART_SUSPEND: "1"}
  when: reboot_upgrade_packages | bool
