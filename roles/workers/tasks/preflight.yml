---
# Masters of this run already have the new version. Others are unreachable or outside of --limit, so their API servers are asked.
- name: Check that no API server outside of this run is older than kubelet
  quorate.kubernetes.api_servers_info:
    servers: "{{ __workers_unobserved_masters }}"
    at_least: "{{ cluster_topology.versions.kubernetes }}"
    certificate: /etc/kubernetes/kubelet/client.crt
    key: /etc/kubernetes/kubelet/client.key
  when: __workers_unobserved_masters | length > 0
  any_errors_fatal: true
