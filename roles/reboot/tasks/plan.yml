---
- name: Update the package lists
  quorate.kubernetes.builtin:
    module: package
    arguments:
      name: []
      state: present
      update_cache: true
  # The module may install python3-apt, after which needrestart would restart services on all hosts at once.
  environment: {NEEDRESTART_SUSPEND: "1"}
  changed_when: false
  when: reboot_upgrade_packages | bool

- name: Find out whether packages can be upgraded
  quorate.kubernetes.builtin:
    module: package
    arguments:
      name: "*"
      state: latest
  check_mode: true
  register: reboot_upgrade
  when: reboot_upgrade_packages | bool

- name: Decide whether the host reboots
  quorate.kubernetes.reboot_plan:
    all: "{{ reboot_all }}"
    upgrade: "{{ reboot_upgrade is changed }}"
    join_groups: false
  register: reboot_plan
