---
galaxy_info:
  author: quorate.kubernetes contributors
  description: Removes everything that the collection installed on a host
  license: GPL-3.0-or-later
  min_ansible_version: "2.19"
dependencies: []
