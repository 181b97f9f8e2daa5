---
# As in docs/hosts.md#raspberry-pi-and-small-machines, because an emulated processor is slow.
workers_ready_timeout: 240
ansible_ssh_timeout: 60
load_balancer_check_interval: 10000
