---
galaxy_info:
  author: quorate.kubernetes contributors
  description: Prepares hosts for Kubernetes
  license: GPL-3.0-or-later
  min_ansible_version: "2.19"
dependencies: []
