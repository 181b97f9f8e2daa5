# The network and the masters of a cluster at Hetzner. The cluster autoscaler creates the workers: see docs/pools.md#autoscale-at-hetzner.
# This example is untested. Hetzner's firewalls do not filter the private network. Add one for the public addresses.

terraform {
  required_providers {
    hcloud = { source = "hetznercloud/hcloud" }
  }
}

variable "server_type" {}
variable "ssh_key" {}

resource "hcloud_network" "cluster" {
  name     = "kubernetes"
  ip_range = "10.0.0.0/16"
}

resource "hcloud_network_subnet" "nodes" {
  network_id   = hcloud_network.cluster.id
  type         = "cloud"
  network_zone = "eu-central"
  ip_range     = "10.0.1.0/24"
}

resource "hcloud_server" "master" {
  count       = 3
  name        = "m${count.index + 1}"
  image       = "debian-12"
  server_type = var.server_type
  location    = "fsn1"
  ssh_keys    = [var.ssh_key]
  network {
    network_id = hcloud_network_subnet.nodes.network_id
    ip         = "10.0.1.${count.index + 11}"
    # Without it, each apply detaches the server from the network.
    alias_ips = []
  }
}
