---
galaxy_info:
  author: quorate.kubernetes contributors
  description: Writes one archive about a cluster, for a bug report or a colleague
  license: GPL-3.0-or-later
  min_ansible_version: "2.19"
dependencies: []
