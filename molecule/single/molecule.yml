---
# One host with all roles: bootstrap, a run without changes, and a reset that restores the original state of the host.
scenario:
  name: single
  test_sequence:
    - create
    - verify ../shared/fresh
    - converge
    - idempotence
    - verify
    - side_effect reset.yml
    - verify after_reset
    - verify ../shared/secrets
    - destroy
