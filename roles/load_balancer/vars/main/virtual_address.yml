---
# Only masters read these.
load_balancer_virtual_components: >-
  {{ __load_balancer_virtual if cluster_topology.api.virtual_address
  else [{'name': 'api-virtual-address', 'state': 'absent'}] if 'api-virtual-address' in ansible_facts.host_observation.components else [] }}

__load_balancer_virtual:
  - name: api-virtual-address
    unit_template: "{{ load_balancer_keepalived_unit_template }}"
    directories:
      - path: /etc/kubernetes/virtual-address
        mode: "0700"
    files:
      - path: /etc/kubernetes/virtual-address/keepalived.conf
        template: "{{ load_balancer_keepalived_config_template }}"
        mode: "0600"
      - path: /etc/kubernetes/virtual-address/guard.json
        content: "{{ __load_balancer_guard | to_nice_json }}"
        mode: "0600"
      - path: /usr/local/lib/quorate/address_guard.py
        content: "{{ lookup('ansible.builtin.file', '../load_balancer/files/address_guard.py') }}\n"
    ready:
      url: "https://{{ cluster_topology.api.virtual_address }}:{{ cluster_topology.api.port }}/readyz"
      ca: /etc/kubernetes/pki/ca.crt
      timeout: "{{ workers_ready_timeout }}"

__load_balancer_guard: >-
  {{ {'address': cluster_topology.api.virtual_address, 'port': cluster_topology.api.port, 'router_id': cluster_topology.api.virtual_router_id,
  'own': cluster_topology.hosts[inventory_hostname].address, 'masters': cluster_topology.masters | map('extract', cluster_topology.hosts, 'address') | list} }}
__load_balancer_interface: "{{ ansible_facts.host_observation.system.addresses[__load_balancer_guard.own] | split(':') | first }}"
