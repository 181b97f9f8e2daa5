---
- name: Drain the node
  quorate.kubernetes.node:
    server: "{{ cluster_topology.api.local }}"
    pki_directory: "{{ workers_pki_directory }}"
    pki_passphrase: "{{ workers_pki_passphrase }}"
    name: "{{ __workers_self.name }}"
    state: drained
    delete_emptydir_data: "{{ workers_drain_emptydir }}"
    force: "{{ workers_drain_unmanaged }}"
    last_replica: "{{ workers_drain_last_replica }}"
    surge: "{{ workers_drain_surge }}"
    uncordon_on_failure: true
    wait_timeout: "{{ workers_drain_timeout }}"
  # The certificate of this task may change every node, so no worker gets it.
  delegate_to: "{{ cluster_topology | quorate.kubernetes.reachable_master(lookup('quorate.kubernetes.plan', 'survey.masters')) }}"
  register: workers_drained
  when: __workers_step.drained
