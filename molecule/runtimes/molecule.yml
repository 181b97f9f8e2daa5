---
# A dual-stack cluster, in both modes of kube-proxy. Its nodes run containerd, then CRI-O and Docker beside it, and containerd again.
scenario:
  name: runtimes
  test_sequence:
    - create
    - side_effect prepare.yml
    - converge
    - idempotence
    - verify ../shared/tests
    - verify dual_stack
    - verify tests
    - verify last
    - verify ../shared/secrets
    - destroy
