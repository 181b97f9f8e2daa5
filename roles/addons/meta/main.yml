---
galaxy_info:
  author: quorate.kubernetes contributors
  description: CoreDNS, optional add-ons, RBAC rules, and your own objects and charts
  license: GPL-3.0-or-later
  min_ansible_version: "2.19"
dependencies: []
