---
# Helm values of the cluster autoscaler at Hetzner. docs/pools.md#autoscale-at-hetzner creates the two Secrets.
cloudProvider: hetzner
image: {tag: v1.37.0}
# The autoscaler names the servers after their group, so give it the name of the pool.
autoscalingGroups:
  - {name: web, minSize: 0, maxSize: 20, instanceType: cx33, region: fsn1}
# Add HCLOUD_FIREWALL to protect the public addresses of the servers, and HCLOUD_SSH_KEY to log in to them.
extraEnv: {HCLOUD_NETWORK: kubernetes}
extraEnvSecrets:
  HCLOUD_TOKEN: {name: hcloud, key: token}
  HCLOUD_CLUSTER_CONFIG: {name: autoscaler-config, key: data}
nodeSelector: {node-role.kubernetes.io/control-plane: ""}
tolerations: [{key: node-role.kubernetes.io/control-plane, effect: NoSchedule}]
