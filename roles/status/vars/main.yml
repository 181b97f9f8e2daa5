---
# Masters and members that were observed. One of them can query the API, and one etcd.
__status_names: "{{ (cluster_topology.masters + cluster_topology.etcd) | unique }}"
__status_results: "{{ dict(__status_names | zip(__status_names | map('extract', hostvars) | map(attribute='status_host', default={}))) }}"
__status_observed: "{{ __status_results | dict2items | selectattr('value.ansible_facts', 'defined') | map(attribute='key') }}"
__status_master: "{{ cluster_topology.masters | select('in', __status_observed) | first | default('') }}"
__status_member: "{{ cluster_topology.etcd | select('in', __status_observed) | first | default('') }}"
__status_nodes_out: "{{ lookup('quorate.kubernetes.plan', 'cluster.in_maintenance') | select('in', cluster_topology.nodes) | list }}"
__status_endpoints: "{{ cluster_topology.etcd_urls.values() | list }}"

# The last report. All observed hosts have it, but localhost does not. Only one host is read, because each read copies its variables.
__status_report: "{{ hostvars[lookup('quorate.kubernetes.plan', 'cluster.hosts') | select('in', ansible_play_hosts) | first].status_found.report }}"
