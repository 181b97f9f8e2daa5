---
galaxy_info:
  author: quorate.kubernetes contributors
  description: Removes hosts from a running cluster
  license: GPL-3.0-or-later
  min_ansible_version: "2.19"
dependencies: []
