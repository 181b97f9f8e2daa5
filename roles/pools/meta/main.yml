---
galaxy_info:
  author: quorate.kubernetes contributors
  description: Prepares a cluster for workers that join by themselves, and updates them
  license: GPL-3.0-or-later
  min_ansible_version: "2.19"
dependencies: []
