---
- name: Delete the nodes and their pods, once every API server refuses the hosts
  quorate.kubernetes.expelled_nodes:
    server: "https://127.0.0.1:{{ cluster_topology.api.port }}"
    pki_directory: "{{ remove_pki_directory }}"
    pki_passphrase: "{{ remove_pki_passphrase }}"
    names: "{{ remove_plan.banned }}"
    servers: "{{ __remove_informed_servers }}"
  register: remove_expelled

# Report it now, because it is computed from pods that are deleted already. A later failure would lose it.
- name: Report what to rotate
  ansible.builtin.debug:
    msg: "{{ remove_expelled.report }}"

- name: Repeat in the summary what to rotate
  quorate.kubernetes.step:
    run: _report/_summary_step.py
    next: "{{ remove_expelled.report }}"
    state: noted
  run_once: true
