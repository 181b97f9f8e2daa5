---
# Ansible reads this file after server.yml, because it sorts the files by name.

# As in docs/hosts.md#raspberry-pi-and-small-machines.
etcd_ready_timeout: 180
masters_ready_timeout: 180

# flanneld waits for the subnet of its node. An emulated controller manager assigns the first one up to 8 minutes after its start.
workers_ready_timeout: 600

# An emulated master can be too busy to renew its leases in time, or to answer a health check each second.
load_balancer_check_interval: 10000
masters_controller_manager_flags: {leader-elect-lease-duration: 90s, leader-elect-renew-deadline: 80s}
masters_scheduler_config: {leaderElection: {leaseDuration: 90s, renewDeadline: 80s}}

# As in docs/network.md#encrypt-the-traffic-between-nodes.
flannel_backend: {Type: wireguard}
