---
galaxy_info:
  author: quorate.kubernetes contributors
  description: Replaces CAs and keys while the cluster works
  license: GPL-3.0-or-later
  min_ansible_version: "2.19"
dependencies: []
