---
# A worker with Ubuntu 24.04, which OpenSCAP has hardened for CIS level 2, and which runs fapolicyd. The master is a container.
# At the end, the worker becomes the master of another cluster.
# QUORATE_TEST_VERSION is set only for the playbooks that Molecule runs, so converge creates the old version, and the tests upgrade it.
scenario:
  name: hardened
  test_sequence:
    - create
    - verify fresh
    - converge
    - idempotence
    - verify tests
    - verify master
    - verify ../shared/secrets
    - destroy
ansible:
  env:
    QUORATE_TEST_VERSION: 1.36.8  # make docs: previous kubernetes
verifier:
  env:
    QUORATE_TEST_VERSION: ""
