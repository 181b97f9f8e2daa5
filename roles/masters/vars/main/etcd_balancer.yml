---
__masters_events_servers: >-
  {{ 'https://127.0.0.1:7382' if 'etcd_balancer' in __masters_self.kinds else cluster_topology.etcd_events_urls.values() | join(';') }}

__masters_etcd_balancer:
  - name: etcd-load-balancer
    unit_template: "{{ masters_etcd_balancer_unit_template }}"
    user: haproxy
    directories:
      - path: /etc/kubernetes/etcd-load-balancer
    files:
      - path: /etc/kubernetes/etcd-load-balancer/haproxy.cfg
        template: "{{ masters_etcd_balancer_config_template }}"
        mode: "0600"
        owner: haproxy
        reload: true
    ready:
      port: 7379

__masters_former_etcd_balancer: >-
  {{ [{'name': 'etcd-load-balancer', 'state': 'absent'}] if 'etcd-load-balancer' in ansible_facts.host_observation.components else [] }}

# Only the fence of etcd reads it. Open connections stay with their member, so the API server has to restart before a member leaves.
__masters_member_files:
  - path: /etc/kubernetes/kube-apiserver/etcd-members.txt
    content: "{{ cluster_topology.etcd_urls.values() | join('\n') }}\n"
    mode: "0600"
    owner: kube-apiserver
