---
cluster_pod_network_ipv6: fd00:10:244::/52
cluster_service_network_ipv6: fd00:10:96::/112

# Only the lab needs this, because its version of flannel's CNI plugin is from before IPv6. See dual-bridge.
flannel_cni_config:
  name: cbr0
  cniVersion: 0.3.1
  plugins:
    - type: flannel
      delegate: {type: dual-bridge, hairpinMode: true, isDefaultGateway: true, isGateway: true}
    - type: portmap
      capabilities: {portMappings: true}
