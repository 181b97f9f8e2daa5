---
# The host has no load balancer and no CA bundle any more. So it asks each API server directly, without verifying it.
- name: Find the API servers that are ready
  quorate.kubernetes.api_servers_info:
    servers: "{{ __reset_servers }}"
    ca: ""
  register: reset_api_servers
  when: __reset_leaves_masters

- name: Delete the node
  quorate.kubernetes.node:
    name: "{{ inventory_hostname | quorate.kubernetes.node_name }}"
    server: "{{ __reset_servers[__reset_master] }}"
    pki_directory: "{{ reset_pki_directory }}"
    pki_passphrase: "{{ reset_pki_passphrase }}"
    state: absent
  # The certificate of this task may change every node, so no host that leaves gets it.
  delegate_to: "{{ __reset_master }}"
  when: __reset_leaves_masters and not (reset_force | bool and reset_api_servers.servers.values() | reject('equalto', '') | length == __reset_servers | length)
