---
# NetworkPolicies on two workers with Debian's kernel. The master is a container, because an emulated one would be too slow.
scenario:
  name: policies
  test_sequence:
    - create
    - side_effect prepare.yml
    - converge
    - idempotence
    - verify tests
    - verify ../shared/secrets
    - destroy
