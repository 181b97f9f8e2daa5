---
galaxy_info:
  author: quorate.kubernetes contributors
  description: Metrics of all components, for Prometheus
  license: GPL-3.0-or-later
  min_ansible_version: "2.19"
dependencies: []
