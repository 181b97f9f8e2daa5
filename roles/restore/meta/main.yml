---
galaxy_info:
  author: quorate.kubernetes contributors
  description: Restores a cluster from an etcd snapshot
  license: GPL-3.0-or-later
  min_ansible_version: "2.19"
dependencies: []
