---
- name: Read the units and journals
  quorate.kubernetes.units_info:
    names: "{{ cluster_topology.components }}"
    lines: "{{ diagnose_lines }}"
  # With -vvv, the connection would print the journals before the secrets of the inventory are taken out.
  no_log: true
