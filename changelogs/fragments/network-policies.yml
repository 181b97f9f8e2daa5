---
security_fixes:
  - >-
    site - a running cluster begins to enforce NetworkPolicies if it has flannel, capable kernels, CoreDNS on port 53, no pools and no policies yet.
breaking_changes:
  - >-
    site - NetworkPolicies that nothing enforces are refused, in the cluster and in your add-ons.
    Set ``cluster_network_policy`` to ``enforce``, ``external`` or ``none``. With ``none``, the cluster stays as it is.
  - >-
    site - a cluster that begins to enforce NetworkPolicies needs the package ``kube_network_policies``. Bundles have it.
    Add it to a mirror or a directory, or set ``cluster_network_policy`` to ``none``. Afterwards share the changed ``pki/scale.json`` with other control nodes.
