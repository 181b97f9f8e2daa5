---
# A master and a worker with their own kernels, and with the settings of production servers: missing packages, swap, and a password for sudo.
# The tests in fresh build the cluster, because the registry with its images runs only during tests.
scenario:
  name: server
  test_sequence:
    - create
    - verify fresh
    - verify
    - verify ../shared/secrets
    - destroy
verifier:
  # The shared tests need many processes at once, which is too much for a processor that QEMU emulates.
  additional_files_or_dirs: []
