---
# Variables of the cluster. examples/cluster/inventory has more of them.
cluster_version: "1.37.4"
