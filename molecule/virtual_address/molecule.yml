---
# The virtual address of the API and the connections to etcd, while masters fail and are upgraded.
scenario:
  name: virtual_address
  test_sequence:
    - create
    - converge
    - idempotence
    - verify tests
    - verify ../shared/secrets
    - destroy
