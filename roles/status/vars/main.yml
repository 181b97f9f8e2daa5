---
# One master queries the API, and one member etcd. An empty host has no certificate for etcd, so it comes late.
# A limit chooses the hosts that are observed. It must not keep the run from asking the cluster.
__status_names: "{{ (cluster_topology.masters + cluster_topology.etcd) | unique }}"
__status_results: "{{ dict(__status_names | zip(__status_names | map('extract', hostvars) | map(attribute='status_host', default={}))) }}"
__status_observed: "{{ __status_results | dict2items | selectattr('value.ansible_facts', 'defined') | list }}"
__status_outside: "{{ __status_names | reject('in', ansible_play_hosts_all) | list }}"
__status_candidates: >-
  {{ __status_observed | selectattr('value.ansible_facts.host_observation.components') | map(attribute='key') | list
  + lookup('quorate.kubernetes.plan', 'answering_hosts') | select('in', __status_outside) | list
  + __status_observed | map(attribute='key') | list
  + __status_outside }}
__status_master: "{{ __status_candidates | select('in', cluster_topology.masters) | first | default('') }}"
__status_member: "{{ __status_candidates | select('in', cluster_topology.etcd) | first | default('') }}"
__status_nodes_out: "{{ lookup('quorate.kubernetes.plan', 'cluster.in_maintenance') | select('in', cluster_topology.nodes) | list }}"
__status_endpoints: "{{ cluster_topology.etcd_urls.values() | list }}"

# The last report. All observed hosts have it, but localhost does not. Only one host is read, because each read copies its variables.
__status_report: "{{ hostvars[lookup('quorate.kubernetes.plan', 'cluster.hosts') | select('in', ansible_play_hosts) | first].status_found.report }}"
