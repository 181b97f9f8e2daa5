---
# Hosts that this run does not reset, and members that it does.
__reset_staying: "{{ cluster_topology.in_use | reject('in', ansible_play_hosts_all) | list }}"
__reset_staying_etcd: "{{ cluster_topology.etcd | reject('in', ansible_play_hosts_all) | list }}"
__reset_staying_masters: "{{ cluster_topology.masters | reject('in', ansible_play_hosts_all) | list }}"
__reset_leaving_etcd: "{{ cluster_topology.etcd | select('in', ansible_play_hosts_all) | list }}"

__reset_etcd_endpoints: "{{ __reset_staying_etcd | map('extract', cluster_topology.etcd_urls) | list }}"
__reset_events_endpoints: "{{ __reset_staying_etcd | map('extract', cluster_topology.etcd_events_urls) | list }}"
__reset_has_events: "{{ cluster_topology.etcd_events_urls | length > 0 and 'etcd-events' in ansible_facts.host_observation.components }}"

# Without this certificate the member was removed already. The role deletes it only after that.
# Look for the file, because an interrupted run of remove has retired the certificate of a member that is still there.
__reset_operator: "{{ (ansible_facts.host_observation.files['/etc/etcd/pki/operator.crt'] | default({}, true)).digest | default('') }}"
__reset_leaves_etcd: "{{ inventory_hostname in __reset_leaving_etcd and __reset_staying_etcd | length > 0 and __reset_operator != '' }}"

__reset_servers: "{{ cluster_topology.api.servers | dict2items | selectattr('key', 'in', __reset_staying_masters) | items2dict }}"
__reset_leaves_api: "{{ inventory_hostname in cluster_topology.masters and __reset_staying_masters | length > 0 }}"
__reset_leaves_masters: "{{ inventory_hostname in cluster_topology.nodes and __reset_staying_masters | length > 0 }}"

# A master that stays, if possible with a ready API server. If none is ready, the task on the first one reports the error.
# If no master stays, the name is not used.
__reset_ready: "{{ reset_api_servers.servers | default({}) | dict2items | rejectattr('value') | map(attribute='key') }}"
__reset_master: "{{ (__reset_ready + __reset_staying_masters + [inventory_hostname]) | first }}"
__reset_uses_api: "{{ __reset_leaves_masters and (__reset_ready | length > 0 or not reset_force | bool) }}"

# Masters that get the bans in a later run.
__reset_uninformed: "{{ __masters_sent.results | selectattr('unreachable', 'defined') | map(attribute='item') | list }}"

__reset_loss: "{{ __reset_loss_of_members if __reset_staying_etcd else __reset_loss_of_all }}"
__reset_loss_of_members: >-
  The cluster {{ cluster_topology.name }} continues with {{ __reset_staying | join(', ') }}.
__reset_loss_of_all: >-
  These are all etcd members ({{ __reset_leaving_etcd | join(', ') }}), so the whole cluster {{ cluster_topology.name }} is lost with all its objects.
__reset_data: "{{ 'deleted' if reset_delete_data | bool else 'renamed on the host and kept' }}"

__reset_storage_directory: "{{ addons_storage_directory | default('/var/lib/local-path') }}"
__reset_is_node: "{{ 'kubelet' in ansible_facts.host_observation.components | default({}) }}"
__reset_nodes: "{{ cluster_topology.nodes | select('in', ansible_play_hosts) | list }}"
__reset_node_names: "{{ __reset_nodes | map('quorate.kubernetes.node_name') | list }}"
__reset_on_disks: "{{ __reset_nodes | map('extract', hostvars, '__reset_disk') | map(attribute='volumes', default=[]) | list }}"
__reset_disk_volumes: "{{ dict(__reset_nodes | map('quorate.kubernetes.node_name') | zip(__reset_on_disks)) }}"
__reset_volumes: >-
  {{ (__reset_api_volumes if 'volumes' in __reset_read else __reset_disk_volumes)
  | quorate.kubernetes.call('_plan/_rollout/_volume_report.py:format_text', ansible_play_hosts) }}

__reset_question: "{{ __reset_question_with_volumes if __reset_volumes else __reset_confirmation }}"
__reset_question_with_volumes: |-
  The cluster loses these volumes. Their data stays on the hosts, and no etcd snapshot has it:
  {{ __reset_volumes }}
  Copy the data that you need.
  {{ __reset_confirmation }}
__reset_confirmation: >-
  {{ 'reset_confirmed=true'
  | quorate.kubernetes.call('_settings/_repetition.py:ask_to_confirm', *(['reset_abandon_volumes=true'] if __reset_volumes else [])) }}
