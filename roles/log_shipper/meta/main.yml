---
galaxy_info:
  author: quorate.kubernetes contributors
  description: Sends the logs of hosts and pods to an OTLP or syslog endpoint
  license: GPL-3.0-or-later
  min_ansible_version: "2.19"
dependencies: []
