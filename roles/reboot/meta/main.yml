---
galaxy_info:
  role_name: reboot
  author: quorate.kubernetes contributors
  description: Upgrades the packages of a host and reboots it, while the cluster stays available
  company: quorate
  license: GPL-3.0-or-later
  min_ansible_version: "2.19"
  platforms:
    - name: GenericLinux
      versions:
        - all
dependencies: []
