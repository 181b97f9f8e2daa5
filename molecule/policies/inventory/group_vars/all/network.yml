---
# As in docs/hosts.md#raspberry-pi-and-small-machines, because an emulated processor is slow.
workers_ready_timeout: 240
ansible_ssh_timeout: 60
load_balancer_check_interval: 10000
# Its check of the rules every 5 s would take an eighth of the processor.
flannel_flags: {iptables-resync: 600}
