---
galaxy_info:
  author: quorate.kubernetes contributors
  description: haproxy in front of the API servers, on each node
  license: GPL-3.0-or-later
  min_ansible_version: "2.19"
dependencies: []
