---
# Upgrades that must not start, that fail on the second master, that are killed, and that a disruption budget blocks. Each of them is resumed.
# The versions are the same as in the scenario upgrade. Then all hosts reboot while clients read and write.
scenario:
  name: upgrade_failure
  test_sequence:
    - create
    - converge
    - verify
    - verify reboot
    - verify ../shared/secrets
    - destroy
ansible:
  env:
    QUORATE_TEST_VERSION: 1.36.8  # make docs: previous kubernetes
verifier:
  additional_files_or_dirs: []
  env:
    QUORATE_TEST_VERSION: ""
