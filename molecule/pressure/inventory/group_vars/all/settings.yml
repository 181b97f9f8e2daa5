---
# As in docs/hosts.md#raspberry-pi-and-small-machines.
etcd_ready_timeout: 180
masters_ready_timeout: 180

# An emulated master can be too busy to renew its leases in time, or to answer a health check each second.
load_balancer_check_interval: 10000
masters_controller_manager_flags: {leader-elect-lease-duration: 90s, leader-elect-renew-deadline: 80s}
masters_scheduler_config: {leaderElection: {leaseDuration: 90s, renewDeadline: 80s}}
