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
  when: __reset_uses_api

- name: Confirm the bans
  when: __reset_uses_api
  # One ban for all nodes.
  run_once: true
  block:
    - name: Wait until the API servers refuse the nodes
      quorate.kubernetes.expelled_nodes:
        server: "{{ __reset_servers[__reset_master] }}"
        pki_directory: "{{ reset_pki_directory }}"
        pki_passphrase: "{{ reset_pki_passphrase }}"
        names: []
        removed: "{{ __reset_node_names }}"
        planned: "{{ __reset_bans.lines }}"
        servers: "{{ __reset_servers | dict2items | rejectattr('key', 'in', __reset_uninformed) | items2dict }}"
      delegate_to: "{{ __reset_master }}"  # as above
      register: __reset_confirmed

    - name: Note which API servers lack the bans
      quorate.kubernetes.step:
        run: _report/_summary_step.py
        next: "{{ __reset_confirmed.report }}"
        state: noted

- name: Note that the bans are not confirmed
  quorate.kubernetes.step:
    run: _report/_summary_step.py
    next: ["No API server has confirmed the ban of {{ __reset_node_names | join(', ') }}. Run the playbook site as soon as the masters are back."]
    state: noted
  when: __reset_leaves_masters and not __reset_uses_api
  # One ban for all nodes.
  run_once: true
