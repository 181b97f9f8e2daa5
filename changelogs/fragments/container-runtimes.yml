---
major_changes:
  - >-
    container_runtime - ``container_runtime_name`` runs CRI-O or Docker on a node instead of containerd. If it changes on a running node, C(site) drains the
    node first.
minor_changes:
  - container_runtime - ``container_runtime_registries`` sets mirrors, CAs and logins of registries.
  - container_runtime - ``container_runtime_proxy`` sets the proxy for container images.
  - container_runtime - ``container_runtime_classes`` adds OCI runtimes for pods with a RuntimeClass, with containerd and CRI-O.
  - host_reset - ``pods_only`` ends all pods of a node, but keeps its programs and configuration.
  - artifacts - C({machine}) in a URL is the architecture as C(uname -m) prints it.
