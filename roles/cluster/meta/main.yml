---
galaxy_info:
  role_name: cluster
  author: quorate.kubernetes contributors
  description: Checks the inventory and all variables, and computes the cluster topology
  company: quorate
  license: GPL-3.0-or-later
  min_ansible_version: "2.19"
  platforms:
    - name: GenericLinux
      versions:
        - all
dependencies: []
