---
# Pods, Services, NodePorts and DNS with IPv4 and IPv6, in both modes of kube-proxy.
scenario:
  name: dual_stack
  test_sequence:
    - create
    - side_effect prepare.yml
    - converge
    - idempotence
    - verify tests
    - verify ../shared/secrets
    - destroy
