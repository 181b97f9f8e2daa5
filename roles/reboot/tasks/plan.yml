---
- name: Find out which packages can be upgraded
  quorate.kubernetes.package_upgrades_info:
  register: reboot_upgrade
  when: reboot_upgrade_packages | bool

- name: Decide whether the host reboots
  quorate.kubernetes.step:
    run: _plan/_rollout/_reboot_plan_step.py
    all: "{{ reboot_all }}"
    packages: "{{ reboot_upgrade.packages | default([]) }}"
  register: reboot_plan
