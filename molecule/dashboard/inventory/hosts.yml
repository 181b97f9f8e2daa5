---
# The tests copy this file into QUORATE_TEST_INVENTORY, and add the variables of the page.
all:
  vars:
    # As in docs/hosts.md#raspberry-pi-and-small-machines, because an emulated processor is slow.
    addons_ready_timeout: 400
    ansible_ssh_timeout: 60
    load_balancer_check_interval: 10000
    workers_ready_timeout: 240
masters:
  hosts:
    m1: {ansible_host: 192.168.77.11, node_ignores_network_policy: true}
workers:
  hosts:
    # Debian's kernel enforces NetworkPolicies, which that of the containers may be unable to do.
    w1:
      ansible_host: 192.168.77.21
      lab_kind: machine
      # The lab has other values for containers. These are the defaults of the collection.
      container_runtime_config: {}
      node_keep_swap: false
      node_modules: [overlay, br_netfilter, vxlan]
      workers_kube_proxy_config: {}
      workers_kubelet_config: {}
