---
galaxy_info:
  role_name: maintenance
  author: quorate.kubernetes contributors
  description: Takes a host out for maintenance and brings it back, while the cluster stays available
  company: quorate
  license: GPL-3.0-or-later
  min_ansible_version: "2.19"
  platforms:
    - name: GenericLinux
      versions:
        - all
dependencies: []
