---
# Variables of the cluster. examples/cluster/inventory has more of them.
cluster_version: "1.37.4"

# If you may add masters later, set a DNS name or the address of a load balancer from the start. It is part of the certificates
# and of all kubeconfig files, so users need no new kubeconfig when you add masters.
# cluster_api_endpoint: kubernetes.example.com:6443
