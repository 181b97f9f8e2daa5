---
# Variables of the cluster. inventories/stacked has more of them.
cluster_version: "1.37.4"
