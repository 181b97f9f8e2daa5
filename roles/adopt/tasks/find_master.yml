---
- name: Find the API servers that are ready
  quorate.kubernetes.api_servers_info:
    servers: "{{ cluster_topology.api.servers }}"
    wait: 0
  register: __adopt_servers

- name: Stop unless an API server is ready
  ansible.builtin.fail:
    msg: This node was not moved, because it reaches no API server that is ready. The playbook status shows why. Repair one, and run again.
  when: __adopt_ready_masters == []
