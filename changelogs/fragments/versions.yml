---
security_fixes:
  - >-
    Versions - the defaults are containerd 2.4.4, runc 1.5.4, etcd 3.7.5 and 3.6.18, Kubernetes 1.37.4 and 1.36.8, metrics-server 0.9.2, and CoreDNS 1.15.0
    for each version of Kubernetes. A running cluster gets them with ``upgrade``.
breaking_changes:
  - >-
    status - a known vulnerability that ``upgrade`` would fix is a warning, and no longer a note. Run ``upgrade`` to get ``HEALTHY`` again.
  - >-
    Downloads - the first run takes the checksums of the default etcd, containerd, runc and Kubernetes 1.36 from upstream.
    With a mirror, run ``pin`` before ``upgrade``. Add the new versions to a mirror, a directory or a bundle.
