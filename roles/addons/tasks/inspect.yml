---
- name: Read which APIs and versions the add-ons need
  quorate.kubernetes.step:
    run: _operations/_addons/_addons_step.py
    state: inspected
  register: __addons_inspected
  when: __upgrade_risks.removed_apis | length > 0 or cluster_topology.addons | length > 0
