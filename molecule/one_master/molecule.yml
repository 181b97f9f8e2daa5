---
# One master and two workers: bootstrap, a run without changes, and an outage of the master. Then the oldest supported Ansible builds the cluster again.
scenario:
  name: one_master
  test_sequence:
    - create
    - verify ../shared/fresh
    - converge
    - idempotence
    - verify
    - verify oldest_ansible
    - verify ../shared/secrets
    - destroy
