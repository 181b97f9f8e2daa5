---
# While the watcher runs, a minor upgrade fails, is killed, and is finished in three windows, with a worker that dies between two.
# Then the etcd leader is taken out, and all hosts reboot. The versions are those of the scenario upgrade.
scenario:
  name: window
  test_sequence:
    - create
    - converge
    - verify
    - verify maintenance
    - verify reboot
    - verify ../shared/secrets
    - destroy
ansible:
  env:
    QUORATE_TEST_VERSION: 1.36.8  # make docs: previous kubernetes
verifier:
  additional_files_or_dirs: []
  options:
    # Each test needs the cluster that the one before it has left.
    exitfirst: true
  env:
    QUORATE_TEST_VERSION: ""
