---
# One master, and workers with Debian 13 and Ubuntu 24.04. They start without most of the packages that a node needs.
# All hosts run firewalld and NetworkManager, and Ubuntu also systemd-resolved. At the end, the oldest supported Ansible builds the cluster again.
scenario:
  name: distributions
  test_sequence:
    - create
    - verify ../shared/fresh
    - verify firewall
    - converge
    - idempotence
    - verify
    - verify outage
    - verify last
    - verify ../shared/secrets
    - destroy
