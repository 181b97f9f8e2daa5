---
galaxy_info:
  author: quorate.kubernetes contributors
  description: Writes the checksums of upstream releases into the checksum file
  license: GPL-3.0-or-later
  min_ansible_version: "2.19"
dependencies: []
