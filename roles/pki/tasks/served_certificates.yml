---
- name: Wait until all components serve their new certificates
  quorate.kubernetes.served_certificates:
    ports: >-
      {{ cluster_topology | quorate.kubernetes.call('_settings/_network/_ports.py:list_tls_ports',
           host=inventory_hostname,
           certificates=ansible_facts.host_observation.certificates,
           components=ansible_facts.host_observation.components,
           kubelet_config=workers_kubelet_config | default({}) | quorate.kubernetes.as_mapping) }}
