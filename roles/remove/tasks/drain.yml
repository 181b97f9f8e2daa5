---
- name: Read which applications are ready
  quorate.kubernetes.applications_info:
    server: "{{ cluster_topology.api.local }}"
    pki_directory: "{{ remove_pki_directory }}"
    pki_passphrase: "{{ remove_pki_passphrase }}"
    drains: ["{{ __remove_drain }}"]
    abandoned_nodes: "{{ remove_plan.drained | map(attribute='name') | list if remove_abandon_volumes | bool else [] }}"
  when: remove_plan.drained | length > 0

- name: Drain the nodes that leave
  quorate.kubernetes.node:
    server: "{{ cluster_topology.api.local }}"
    pki_directory: "{{ remove_pki_directory }}"
    pki_passphrase: "{{ remove_pki_passphrase }}"
    nodes: "{{ __remove_drain.nodes }}"
    state: drained
    uncordon_on_failure: true
    wait_timeout: "{{ __remove_drain.timeout }}"
  when: remove_plan.drained | length > 0
