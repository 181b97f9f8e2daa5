---
galaxy_info:
  author: quorate.kubernetes contributors
  description: Binaries and image archives of a cluster, pinned by their checksums
  license: GPL-3.0-or-later
  min_ansible_version: "2.19"
dependencies: []
