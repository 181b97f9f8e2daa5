---
- name: Read which applications are ready
  quorate.kubernetes.applications_info:
    server: "{{ cluster_topology.api.local }}"
    pki_directory: "{{ remove_pki_directory }}"
    pki_passphrase: "{{ remove_pki_passphrase }}"
    drained_nodes: ["{{ remove_plan.drained | map(attribute='name') | list }}"]
  when: remove_plan.drained | length > 0

- name: Drain the nodes that leave
  quorate.kubernetes.node:
    server: "{{ cluster_topology.api.local }}"
    pki_directory: "{{ remove_pki_directory }}"
    pki_passphrase: "{{ remove_pki_passphrase }}"
    nodes: "{{ remove_plan.drained }}"
    state: drained
    delete_emptydir_data: "{{ remove_drain_emptydir }}"
    force: "{{ remove_drain_unmanaged }}"
    last_replica: "{{ workers_drain_last_replica | default(omit) }}"
    surge: "{{ workers_drain_surge | default(omit) }}"
    uncordon_on_failure: true
    wait_timeout: "{{ remove_drain_timeout }}"
  when: remove_plan.drained | length > 0
