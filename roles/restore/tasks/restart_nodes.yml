---
# They cache objects of the old state. Also, kubelet creates its Node object only when it starts, and the snapshot lacks the newest nodes.
- name: Restart kubelet and the programs of the network
  quorate.kubernetes.builtin:
    module: systemd_service
    arguments:
      name: "{{ item }}"
      state: restarted
  loop: "{{ (cluster_topology.network.components + ['kubelet']) | select('in', ansible_facts.host_observation.components) | list }}"
