---
breaking_changes:
  - >-
    Network - ``site`` refuses to build a flannel cluster of two or more nodes if one has a public IPv4 address,
    because the traffic of pods would be plain text.
    Set ``flannel_backend: {Type: wireguard}``, or ``flannel_trusted_network: true``. Running clusters, restores and adoptions are not affected.
