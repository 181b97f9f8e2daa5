---
# A dual-stack cluster whose nodes run containerd, then CRI-O and Docker beside it, and containerd again.
scenario:
  name: runtimes
  test_sequence:
    - create
    - side_effect ../dual_stack/prepare.yml
    - converge
    - verify
    - verify ../shared/secrets
    - destroy
