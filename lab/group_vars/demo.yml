---
# The variables of docs/first-application.md for the lab. `make demo` copies them into inventories/lab, and `make destroy` removes the copy.
addons_storage: true
addons_load_balancer_addresses: [192.168.77.240-192.168.77.249]
addons_ingress: true
addons_ingress_certificate: example-tls
addons_metrics_server: true
addons_extra:
  guestbook:
    chart: ../../docs/examples/guestbook
    namespace: guestbook
    # The nodes have this image, because addons_storage needs it.
    values: {image: "docker.io/library/busybox:{{ cluster_versions.busybox }}"}
