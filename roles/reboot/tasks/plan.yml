---
- name: Update the package lists
  ansible.builtin.package:
    name: []
    state: present
    update_cache: true
  changed_when: false
  when: reboot_upgrade_packages | bool

- name: Find out whether packages can be upgraded
  ansible.builtin.package:
    name: "*"
    state: latest  # noqa: package-latest - this is what the user asked for
  check_mode: true
  register: reboot_upgrade
  when: reboot_upgrade_packages | bool

- name: Decide whether the host reboots
  quorate.kubernetes.reboot_plan:
    all: "{{ reboot_all }}"
    upgrade: "{{ reboot_upgrade is changed }}"
    join_groups: false
  register: reboot_plan
