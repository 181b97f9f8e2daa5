---
# An upgraded package may restart services, and the drain may have taken minutes.
- name: Check that etcd and the API can do without the host
  ansible.builtin.import_tasks: check.yml
  when: reboot_upgrade_packages | bool

- name: Upgrade the packages
  quorate.kubernetes.builtin:
    module: package
    arguments:
      name: "*"
      state: latest
      update_cache: true
  # The reboot restarts all services anyway.
  environment: {NEEDRESTART_SUSPEND: "1"}
  # In check mode this module reads old package lists, and needs python3-apt. The plan has named the packages.
  when: reboot_upgrade_packages | bool and not ansible_check_mode
