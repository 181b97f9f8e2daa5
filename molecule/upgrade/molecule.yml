---
# The tests upgrade a cluster from the previous minor version while clients use it. QUORATE_TEST_VERSION is set only for the playbooks that Molecule
# runs, so converge creates the old version. For the tests the inventory has the new version.
scenario:
  name: upgrade
  test_sequence:
    - create
    - converge
    - verify ../shared/upgrade
    - verify
    - verify ../shared/secrets
    - destroy
ansible:
  env:
    QUORATE_TEST_VERSION: 1.36.8  # make docs: previous kubernetes
verifier:
  env:
    QUORATE_TEST_VERSION: ""
