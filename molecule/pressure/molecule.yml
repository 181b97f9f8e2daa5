---
# A master of 2 GiB that also runs pods. It is a virtual machine, because containers share the memory, the disk and the clock of the lab.
# A second one joins it for a while, to test WireGuard.
scenario:
  name: pressure
  test_sequence:
    - create
    - converge
    - verify
    - verify wireguard
    - verify last
    - verify ../shared/secrets
    - destroy
verifier:
  # The shared tests need many processes at once, which is too much for a processor that QEMU emulates.
  additional_files_or_dirs: []
