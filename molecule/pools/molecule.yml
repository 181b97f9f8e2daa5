---
# A running cluster gets a pool. Machines boot with cloud-init and join it, and the playbooks upgrade, rotate and remove them.
scenario:
  name: pools
  test_sequence:
    - create
    - converge
    - verify tests
    - verify ../shared/secrets
    - destroy
