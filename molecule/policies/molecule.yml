---
# Two workers with Debian's kernel, which have swap and lack the packages of a node: IPVS, SCTP and NetworkPolicies.
# The master is a container, because an emulated one would be too slow.
scenario:
  name: policies
  test_sequence:
    - create
    - side_effect prepare.yml
    - verify fresh
    - converge
    - verify servers
    - verify tests
    - verify ../shared/secrets
    - destroy
