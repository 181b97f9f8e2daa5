---
# Nodes that failed. record_failure.yml adds them to this group.
__upgrade_recorded: "{{ groups.get('nodes_failed', []) }}"

# The same, with the nodes that became unreachable.
__upgrade_failed: "{{ (__upgrade_recorded + ansible_play_hosts_all | reject('in', ansible_play_hosts) | list) | unique }}"

# The order of the changes. Empty if nothing is restarted.
__upgrade_order: "{{ lookup('quorate.kubernetes.plan', 'order.steps') }}"
__upgrade_summary: "{{ cluster_topology | quorate.kubernetes.upgrade_summary(hostvars) }}"
