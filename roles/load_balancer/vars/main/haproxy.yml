---
# The observed path, or the one of the package.
__load_balancer_program: "{{ ansible_facts.host_observation.commands.haproxy | default('/usr/sbin/haproxy', true) }}"

# Digest of the CAs that verify API servers. It is in the configuration, so that haproxy reloads if they change. A restart would close all connections.
__load_balancer_trust: >-
  {{ (ansible_facts.host_observation.files['/etc/kubernetes/pki/ca-chain.crt'] | default({}, true)).digest | default('') }}

load_balancer_components:
  - name: api-load-balancer
    unit_template: "{{ load_balancer_unit_template }}"
    user: haproxy
    directories:
      - path: /etc/kubernetes/load-balancer
    files:
      - path: /etc/kubernetes/load-balancer/haproxy.cfg
        template: "{{ load_balancer_config_template }}"
        mode: "0600"
        owner: haproxy
        reload: true
    ready:
      port: "{{ cluster_topology.api.local | urlsplit('port') }}"
