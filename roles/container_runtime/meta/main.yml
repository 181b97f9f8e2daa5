---
galaxy_info:
  author: quorate.kubernetes contributors
  description: containerd, CRI-O or Docker from their release binaries
  license: GPL-3.0-or-later
  min_ansible_version: "2.19"
dependencies: []
