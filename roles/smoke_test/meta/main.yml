---
galaxy_info:
  author: quorate.kubernetes contributors
  description: Tests a cluster with pods, and removes them again
  license: GPL-3.0-or-later
  min_ansible_version: "2.19"
dependencies: []
