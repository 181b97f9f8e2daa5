---
- name: Apply the add-ons
  quorate.kubernetes.step:
    run: _operations/_addons/_addons_step.py
    wait: "{{ not cluster_topology.network.is_own or __addons_expects_network }}"
