---
galaxy_info:
  author: quorate.kubernetes contributors
  description: Proves that the latest backup of a cluster restores
  license: GPL-3.0-or-later
  min_ansible_version: "2.19"
dependencies: []
