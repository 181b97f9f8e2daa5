---
__restore_master: "{{ cluster_topology.masters | first }}"
__restore_encrypts: "{{ hostvars[__restore_master].masters_encryption | default(true) }}"
__restore_resources: "{{ hostvars[__restore_master].masters_encrypted_resources | default(['secrets']) | quorate.kubernetes.as_list }}"
__restore_pki_directory: "{{ pki_directory | default(cluster_topology.directory ~ '/pki') }}"
__restore_snapshots: "{{ etcd_snapshot_destination | default(cluster_topology.directory ~ '/snapshots', true) }}"

# Hosts that have to be stopped, because they would keep using the old data.
__restore_needed: "{{ (cluster_topology.masters + cluster_topology.etcd) | unique | sort }}"
__restore_unreachable: "{{ __restore_needed | reject('in', ansible_play_hosts) | list }}"

# Not the workers that are unreachable, or outside of the limit.
__restore_restarted: >-
  {{ cluster_topology.nodes | map('extract', hostvars) | selectattr('restore_restarted', 'defined') | map(attribute='inventory_hostname') | list }}

__restore_usage: >-
  Name a snapshot on the control node with -e restore_snapshot=PATH, or the newest one with -e restore_snapshot=latest. The playbooks save snapshots in
  {{ __restore_snapshots }}.

__restore_question: |-
  Nothing was changed. This run would restore the cluster {{ cluster_topology.name }} from {{ __restore_source.snapshot }}
  ({{ (__restore_source.size / 1048576) | round(1) }} MiB, written {{ __restore_source.modified }}, SHA-256 {{ __restore_source.sha256 }}).
  What was written to the API since then is lost: new objects are gone, changed objects have their old content, and deleted objects exist again.
  {{ (__restore_source.notes + [__restore_state]) | join(__restore_newline) }}
  All API servers ({{ cluster_topology.masters | join(', ') }}) and etcd members stop meanwhile. Pods keep running until controllers act on the old state.
  A new etcd cluster replaces the old one, on {{ cluster_topology.etcd | join(', ') }}. The former data is renamed on the hosts and kept.
  To confirm, add -e restore_confirmed={{ cluster_topology.name }}

__restore_newline: "\n"
__restore_state: >-
  {{ 'etcd has its quorum now, so you can repair the cluster with remove and site, and lose nothing.' if __restore_quorum else 'etcd has no quorum now.' }}
__restore_quorum: "{{ __restore_asked | map(attribute='reachable', default=false) is any }}"
__restore_asked: "{{ ansible_play_hosts | map('extract', hostvars) | map(attribute='restore_etcd', default={}) | list }}"
