---
galaxy_info:
  author: quorate.kubernetes contributors
  description: Writes and checks the archive for an air gap
  license: GPL-3.0-or-later
  min_ansible_version: "2.19"
dependencies: []
