---
# Nodes that failed. record_failure.yml adds them to this group.
__upgrade_recorded: "{{ groups.get('nodes_failed', []) }}"

# The same, with the nodes that became unreachable.
__upgrade_failed: "{{ (__upgrade_recorded + ansible_play_hosts_all | reject('in', ansible_play_hosts) | list) | unique }}"

# The order of the changes. Empty if nothing is restarted.
__upgrade_order: "{{ lookup('quorate.kubernetes.plan', 'order.steps') }}"
__upgrade_summary: "{{ cluster_topology | quorate.kubernetes.upgrade_summary(hostvars) }}"

# The hosts in the limit whose Nodes are canaries, and that the run does not test.
__upgrade_untested: >-
  {{ __upgrade_canaries | select('in', __upgrade_maybe_canaries) | reject('in', lookup('quorate.kubernetes.plan', 'changes.canaries')) | list }}
__upgrade_canaries: "{{ cluster_topology.hosts | dict2items | selectattr('value.name', 'in', __upgrade_read.canaries) | map(attribute='key') | list }}"
# A lookup of the list itself would drop the workers that are left out.
__upgrade_maybe_canaries: "{{ lookup('quorate.kubernetes.plan', 'survey').maybe_canaries }}"
