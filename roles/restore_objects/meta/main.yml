---
galaxy_info:
  author: quorate.kubernetes contributors
  description: Brings a namespace or some objects back from a backup
  license: GPL-3.0-or-later
  min_ansible_version: "2.19"
dependencies: []
