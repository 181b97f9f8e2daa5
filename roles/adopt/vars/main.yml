---
__adopt_self: "{{ cluster_topology.hosts[inventory_hostname] }}"
__adopt_host:
  name: "{{ __adopt_self.name }}"
  is_master: "{{ 'master' in __adopt_self.kinds }}"
  api_port: "{{ cluster_topology.api.port }}"
  endpoint: "{{ cluster_topology.api.endpoint }}"
  etcd_directory: "{{ etcd_data_directory | default('/var/lib/etcd') }}"
  kubelet: "https://{{ __adopt_self.address }}:{{ (workers_kubelet_config | default({}) | quorate.kubernetes.as_mapping).get('port') or 10250 }}"
  timeout: "{{ adopt_timeout }}"

__adopt_plan: "{{ __adopt_decided.adoption }}"
__adopt_daemon_sets: "{{ __adopt_compared.daemon_sets if __adopt_plan.needs_survey else __adopt_plan.daemon_sets }}"

__adopt_masters: "{{ lookup('quorate.kubernetes.plan', 'survey.masters') }}"
__adopt_ready_masters: "{{ __adopt_masters | reject('in', __adopt_not_ready) | list }}"
__adopt_not_ready: "{{ __adopt_servers.servers | default({}) | dict2items | selectattr('value') | map(attribute='key') | list }}"
__adopt_master: "{{ __adopt_ready_masters | first }}"

__adopt_parts:
  control_plane: {name: the control plane, hook_step: restart_api_servers}
  etcd: {name: etcd, hook_step: restart_etcd}
  node: {name: the node, hook_step: restart_nodes}
__adopt_this: "{{ __adopt_parts[__adopt_part] }}"
__adopt_was_down: "{{ __adopt_part in __adopt_plan.down.get(inventory_hostname, []) }}"
