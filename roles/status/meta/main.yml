---
galaxy_info:
  author: quorate.kubernetes contributors
  description: Reports the state of a cluster, and what to do about its problems
  license: GPL-3.0-or-later
  min_ansible_version: "2.19"
dependencies: []
