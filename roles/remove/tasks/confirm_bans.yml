---
- name: Wait until every API server refuses the hosts, and delete the pods of those that were not reset
  quorate.kubernetes.expelled_nodes:
    server: "{{ cluster_topology.api.local }}"
    pki_directory: "{{ remove_pki_directory }}"
    pki_passphrase: "{{ remove_pki_passphrase }}"
    names: "{{ remove_plan.banned | reject('in', __remove_reset_nodes) | list }}"
    removed: "{{ remove_plan.banned }}"
    planned: "{{ __remove_bans.lines }}"
    servers: "{{ __remove_informed_servers }}"
  register: __remove_confirmed

- name: Note which API servers lack the bans
  quorate.kubernetes.step:
    run: _report/_summary_step.py
    next: "{{ __remove_confirmed.report }}"
    state: noted
  run_once: true
