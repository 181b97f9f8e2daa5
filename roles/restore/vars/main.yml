---
__restore_master: "{{ cluster_topology.masters | first }}"
__restore_encrypts: "{{ hostvars[__restore_master].masters_encryption | default(true) | bool and __restore_plain_masters == [] }}"
# Those that can still go back to an API server of kubeadm without encryption.
__restore_plain_masters: >-
  {{ cluster_topology.masters | map('extract', hostvars) | selectattr('ansible_facts.host_observation.needs_plain_secrets', 'defined')
  | map(attribute='inventory_hostname') | list }}
__restore_resources: "{{ hostvars[__restore_master].masters_encrypted_resources | default(['secrets']) | quorate.kubernetes.as_list }}"
__restore_api_server_flags: >-
  {{ hostvars[__restore_master].masters_api_server_flags | default({}) | quorate.kubernetes.as_declared('masters_api_server_flags') }}
__restore_pki_directory: "{{ pki_directory | default(cluster_topology.directory ~ '/pki') }}"
__restore_snapshots: "{{ etcd_snapshot_destination | default(cluster_topology.directory ~ '/snapshots', true) }}"

# Hosts that have to be stopped, because they would keep using the old data.
__restore_needed: "{{ (cluster_topology.masters + cluster_topology.etcd) | unique | sort }}"
__restore_unreachable: "{{ __restore_needed | reject('in', ansible_play_hosts) | list }}"

# Not a node that has lost the address which the inventory still has.
__restore_has_moved: >-
  {{ ansible_facts.host_observation.lost_address is defined
  and ansible_facts.host_observation.lost_address != cluster_topology.hosts[inventory_hostname].address }}

# The Nodes of a copy are new, and may get other subnets than before.
__restore_ends_pods: "{{ __restore_has_moved or (__restore_is_copy and 'kubelet' in ansible_facts.host_observation.components) }}"
__restore_is_copy: "{{ restore_copy_of | length > 0 }}"

__restore_caching_components: "{{ cluster_topology.network.components + ['kube-proxy', 'kubelet'] }}"
# The stage nodes starts these anyway. Until then, their units may have addresses with which they cannot start.
__restore_planned_components: >-
  {{ workers_plan.actions | default({}) | dict2items | selectattr('value', 'in', ['start', 'restart']) | map(attribute='key') | list }}

# Not the workers that are unreachable, or outside of the limit.
__restore_restarted: >-
  {{ cluster_topology.nodes | map('extract', hostvars) | selectattr('restore_restarted', 'defined') | map(attribute='inventory_hostname') | list }}

__restore_from_members: "{{ restore_from == 'members' }}"
__restore_members: "{{ restore_members | quorate.kubernetes.as_declared('restore_members') }}"
__restore_strangers: "{{ __restore_members | reject('in', __restore_needed) | list }}"
__restore_observed: "{{ ansible_facts.host_observation.etcd or {} }}"
__restore_member_has_quorum: "{{ __restore_observed.quorum | default(false) }}"
# The inventory may name other directories than the member has used.
__restore_directories: "{{ [etcd_data_directory | default('/var/lib/etcd')] + __restore_observed.elsewhere | default([]) }}"
# A preview saves nothing.
__restore_saves: >-
  {{ restore_confirmed == cluster_topology.name and not __restore_unreachable and (etcd_snapshot_destination is undefined or etcd_snapshot_destination != '') }}

__restore_has_new_writes: >-
  {{ lookup('quorate.kubernetes.plan', 'survey.with_quorum') | length > 0
  or ansible_play_hosts | map('extract', hostvars, ['__restore_stopped', 'has_new_entries']) is any }}

__restore_source_problem: >-
  {{ 'restore_from=members takes no snapshot. Leave out either that or restore_snapshot.' if __restore_from_members and restore_snapshot
  else 'restore_sha256 is for a snapshot. Leave out either that or restore_from=members.' if __restore_from_members and restore_sha256
  else 'restore_members needs -e restore_from=members' if __restore_members and not __restore_from_members
  else 'restore_members has hosts that are neither masters nor etcd nodes: ' ~ __restore_strangers | join(', ') if __restore_strangers
  else 'no snapshot is named. Usage:' ~ __restore_newline ~ __restore_usage if not __restore_from_members and not restore_snapshot
  else '' }}

__restore_usage: |2-
    -e restore_from=members     loses least, if an etcd member still has its data
    -e restore_snapshot=latest  takes the newest snapshot
    -e restore_snapshot=PATH    takes this one. The playbooks save them in {{ __restore_snapshots }}
  This example previews a restore, and asks for a confirmation:
    {{ 'restore' | quorate.kubernetes.call('_common/_command.py:format_playbook', '-e restore_snapshot=latest') }}

__restore_notes: "{{ ([] if __restore_is_copy else __restore_survivors.notes) + __restore_source.notes + __restore_access.notes }}"
__restore_member_summary: "the etcd data of {{ __restore_survivors.host | default('') }}."
__restore_snapshot_summary: |-
  {{ __restore_source.upload or __restore_source.snapshot }}
  ({{ (__restore_source.size / 1048576) | round(1) }} MiB, written {{ __restore_source.modified }}, SHA-256 {{ __restore_source.sha256 }}).
  What was written to the API since then is lost: new objects are gone, changed objects have their old content, and deleted objects exist again.
__restore_summary: "{{ __restore_member_summary if __restore_from_members else __restore_snapshot_summary }}"

__restore_question: "{{ __restore_copy_question if __restore_is_copy else __restore_own_question }}"
__restore_copy_question: |-
  Nothing was changed. This run would give the cluster {{ cluster_topology.name }} the data of {{ __restore_source.snapshot }}
  (written {{ __restore_source.modified }}).
  {{ __restore_notes | join(__restore_newline) }}
  All that the cluster {{ cluster_topology.name }} has so far is replaced, and its pods end. Former data of etcd is renamed on the hosts and kept.
  {{ __restore_confirmation }}
__restore_own_question: |-
  Nothing was changed. This run would restore the cluster {{ cluster_topology.name }} from {{ __restore_summary }}
  {{ (__restore_notes + [__restore_state]) | join(__restore_newline) }}
  All API servers ({{ cluster_topology.masters | join(', ') }}) and etcd members stop meanwhile. Pods keep running until controllers act on the old state.
  On a node whose address has changed, all pods are restarted.
  A new etcd cluster replaces the old one, on {{ cluster_topology.etcd | join(', ') }}. The former data is renamed on the hosts and kept.
  {{ __restore_confirmation }}

__restore_confirmation: >-
  {{ ('restore_confirmed=' ~ cluster_topology.name) | quorate.kubernetes.call('_settings/_repetition.py:ask_to_confirm', *__restore_pinned) }}
__restore_pinned: "{{ [] if __restore_from_members else ['restore_sha256=' ~ __restore_source.sha256] }}"

__restore_newline: "\n"
__restore_state: >-
  {{ 'etcd has its quorum now, so you can repair the cluster with remove and site, and lose nothing.' if __restore_quorum else 'etcd has no quorum now.' }}
__restore_quorum: "{{ __restore_asked | map(attribute='reachable', default=false) is any }}"
__restore_asked: "{{ ansible_play_hosts | map('extract', hostvars) | map(attribute='restore_etcd', default={}) | list }}"
