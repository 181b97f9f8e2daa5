---
# Applications without a PodDisruptionBudget serve a client through a minor upgrade and a reboot of all hosts. The versions are those of the scenario upgrade.
scenario:
  name: drains
  test_sequence:
    - create
    - converge
    - verify
    - verify ../shared/secrets
    - destroy
ansible:
  env:
    QUORATE_TEST_VERSION: 1.36.8  # make docs: previous kubernetes
verifier:
  additional_files_or_dirs: []
  env:
    QUORATE_TEST_VERSION: ""
