---
# Variables of the cluster. All have defaults. These are the ones that you are most likely to change.

# Use quotes, so that YAML does not read it as a number.
cluster_version: "1.37.4"

# These networks must not overlap with each other, with the network of the hosts, or with other networks that pods have to reach.
# You cannot change them later.
cluster_pod_network: 10.244.0.0/14
cluster_service_network: 10.96.0.0/16

# Encrypts the CA keys in backups. Keep a copy of the file in your password manager.
pki_archive_passphrase: "{{ lookup('file', '~/cluster.passphrase', errors='ignore') }}"

# The address in the kubeconfig of users, if you have a DNS name or a load balancer for the masters. The default is the address of one master.
# Nodes do not use it, because each node has a local load balancer.
# cluster_api_endpoint: kubernetes.example.com:6443

# Flags of the API server, and settings of kubelet. docs/settings.md of the collection has those of the other components.
# masters_api_server_flags:
#   max-requests-inflight: 800
# workers_kubelet_config:
#   containerLogMaxSize: 50Mi
