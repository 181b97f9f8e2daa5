---
galaxy_info:
  author: quorate.kubernetes contributors
  description: API server, controller manager and scheduler
  license: GPL-3.0-or-later
  min_ansible_version: "2.19"
dependencies: []
