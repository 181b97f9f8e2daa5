---
galaxy_info:
  author: quorate.kubernetes contributors
  description: CAs on the control node, certificates on the hosts
  license: GPL-3.0-or-later
  min_ansible_version: "2.19"
dependencies: []
