---
galaxy_info:
  role_name: upgrade
  author: quorate.kubernetes contributors
  description: Checks a cluster before an upgrade, and reports the order, the failures and the downtime
  company: quorate
  license: GPL-3.0-or-later
  min_ansible_version: "2.19"
  platforms:
    - name: GenericLinux
      versions:
        - all
dependencies: []
