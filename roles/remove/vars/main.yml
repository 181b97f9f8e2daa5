---
__remove_hosts: "{{ remove_hosts | quorate.kubernetes.as_declared('remove_hosts') | unique }}"
__remove_members: "{{ remove_members | quorate.kubernetes.as_declared('remove_members') | unique }}"

# The step topology reads the groups leaving and leaving_etcd.
remove_group: "{{ 'leaving' if inventory_hostname in __remove_hosts else 'leaving_etcd' if inventory_hostname in __remove_members else 'staying' }}"

# An unreachable master gets the bans in a later run.
__remove_informed_servers: "{{ cluster_topology.api.servers | dict2items | selectattr('key', 'in', ansible_play_hosts) | items2dict }}"

__remove_bans_after_drain: "{{ remove_plan.banned | length > 0 and not remove_compromised | bool }}"
__remove_reset_nodes: "{{ lookup('quorate.kubernetes.plan', 'removal.reset') | map('quorate.kubernetes.node_name') | list }}"

# In check mode the report says to change the inventory only after the removal. Otherwise etcd would keep members that the inventory lacks.
__remove_when: "{{ 'After the removal, and not before, change the inventory.' if ansible_check_mode else 'Now change the inventory.' }}"
__remove_otherwise: "{{ 'is refused' if remove_compromised | bool else 'undoes the removal' }}"

# Without a group etcd in the inventory, all masters are members.
__remove_own_group: "{{ (groups.get('etcd') or []) | length > 0 }}" # only for the report
__remove_regroup: "{{ __remove_take_out if __remove_own_group else __remove_create_group }}"
__remove_take_out: Take {{ __remove_members | join(', ') }} out of the group etcd.
__remove_create_group: Create the group etcd with the hosts {{ cluster_topology.etcd | reject('in', __remove_members + __remove_hosts) | join(', ') }}.

# Playbooks refuse an inventory that has only a part of a replacement, such as the spare without the member that it has replaced.
__remove_settle: >-
  Spares have replaced members, so give the group etcd exactly the hosts {{ cluster_topology.etcd | join(', ') }},
  and take {{ cluster_topology.etcd_replaced.values() | join(', ') }} out of the group etcd_spares.

# The nodes that the API still has after the run has deleted them.
__remove_remaining_nodes: "{{ remove_nodes.nodes | selectattr('name', 'in', remove_plan.deleted | map(attribute='name') | list) | list }}"

__remove_drain: >-
  {{ lookup('quorate.kubernetes.call', '_plan/_run/_drains.py:describe_batches', [remove_plan.drained | map(attribute='name') | list],
  nodes=remove_nodes.nodes, removes=true)[0] }}
