---
# Hosts as people have them: behind NAT, known by aliases and odd names, with other software on them. Later, something else changes them.
scenario:
  name: ordinary
  test_sequence:
    - create
    - verify tests
    - verify ../shared/secrets
    - destroy
