---
# Helm values of the cluster autoscaler on AWS. This example is untested: compare it with your versions of the charts.
#
# 1. Create the masters with the tag kubernetes.io/cluster/kubernetes. The cloud controller manager and the autoscaler use their instance
#    profile, and document the IAM permissions that they need.
#
# 2. Name the hosts in the inventory by their private DNS names, such as ip-10-0-1-11.eu-central-1.compute.internal, with at most 49 characters.
#    The machines of the pool are named by their instance IDs, and no host of the inventory may match the names of a pool.
#    Set in inventory/group_vars/all.yml:
#
#      cluster_cloud_provider: external
#      addons_cloud_files: [cloud-controller.yml]
#      cluster_pools:
#        web:
#          network: 10.0.1.0/24
#          maximum: 20
#          names: i-*
#          name_command: cloud-init query v1.instance_id
#
# 3. Render the cloud controller manager:
#
#      helm template aws aws-cloud-controller-manager --repo https://kubernetes.github.io/cloud-provider-aws --namespace kube-system \
#        --set image.tag=v1.37.0 --set hostNetworking=true --set 'args={--cloud-provider=aws,--configure-cloud-routes=false}' \
#        > inventory/cloud-controller.yml
#
# 4. Run the playbooks site and user_data, and apply aws.tf. If the pool has labels or taints, repeat them in the tags
#    k8s.io/cluster-autoscaler/node-template/... of the Auto Scaling group.
#
# 5. Add the chart to addons_extra: see docs/pools.md#install-the-cluster-autoscaler.

cloudProvider: aws
image: {tag: v1.37.0}
awsRegion: eu-central-1
autoDiscovery: {clusterName: kubernetes}
hostNetwork: true
nodeSelector: {node-role.kubernetes.io/control-plane: ""}
tolerations: [{key: node-role.kubernetes.io/control-plane, effect: NoSchedule}]
