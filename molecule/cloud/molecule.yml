---
# The lab is a cloud. A cloud controller manager takes over a running cluster and a new one, and heal orders a machine for etcd.
scenario:
  name: cloud
  test_sequence:
    - create
    - converge
    - verify tests
    - verify ../shared/secrets
    - destroy
