---
# Workers with Debian 13 and Ubuntu 24.04. They start without most of the packages that a node needs. All hosts run firewalld and NetworkManager.
# Ubuntu also runs systemd-resolved.
scenario:
  name: distributions
  test_sequence:
    - create
    - verify firewall
    - converge
    - idempotence
    - verify
    - verify ../shared/secrets
    - destroy
