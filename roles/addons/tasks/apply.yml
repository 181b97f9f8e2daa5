---
- name: Apply the add-ons
  quorate.kubernetes.addons:
    wait: "{{ not cluster_topology.network.is_own or __addons_expects_network }}"
