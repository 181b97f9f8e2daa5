---
# Helm values of the cluster autoscaler at Hetzner. This example is untested: compare it with your versions of the charts.
#
# 1. Apply hetzner.tf. Give each master its private address as node_address, and set in inventory/group_vars/all.yml:
#
#      cluster_cloud_provider: external
#      addons_cloud_files: [cloud-controller.yml]
#      cluster_pools:
#        web: {network: 10.0.1.0/24, maximum: 20, labels: {tier: web}}
#
# 2. Render the cloud controller manager. Append the Secret hcloud with the keys token and network, and encrypt the file with ansible-vault.
#
#      helm template hccm hcloud-cloud-controller-manager --repo https://charts.hetzner.cloud --namespace kube-system \
#        --set networking.enabled=true --set-string env.HCLOUD_NETWORK_ROUTES_ENABLED.value=false > inventory/cloud-controller.yml
#
# 3. Run the playbooks site and user_data.
#
# 4. Give the autoscaler the user data, with the labels and taints of the pool. A taint has key, value and effect.
#
#      jq --raw-input --slurp '{imagesForArch: {amd64: "debian-12"}, nodeConfigs: {web: {cloudInit: ., labels: {tier: "web"}, taints: []}}}' \
#        inventory/user_data/web.cloud-init.txt | base64 -w0 |
#        kubectl --namespace=kube-system create secret generic autoscaler-config --from-file=data=/dev/stdin
#
# 5. Add the chart to addons_extra: see docs/pools.md#install-the-cluster-autoscaler.

cloudProvider: hetzner
image: {tag: v1.37.0}
# The autoscaler names the servers after their group, so give it the name of the pool.
autoscalingGroups:
  - {name: web, minSize: 0, maxSize: 20, instanceType: cx33, region: fsn1}
# Add HCLOUD_FIREWALL to protect the public addresses of the servers.
extraEnv: {HCLOUD_NETWORK: kubernetes}
extraEnvSecrets:
  HCLOUD_TOKEN: {name: hcloud, key: token}
  HCLOUD_CLUSTER_CONFIG: {name: autoscaler-config, key: data}
nodeSelector: {node-role.kubernetes.io/control-plane: ""}
tolerations: [{key: node-role.kubernetes.io/control-plane, effect: NoSchedule}]
