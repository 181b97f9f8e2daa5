---
# Before the node changes, so that the next run tests it if this one is killed.
- name: Cordon the canary until it has passed the smoke test
  quorate.kubernetes.node:
    server: "{{ cluster_topology.api.local }}"
    pki_directory: "{{ smoke_test_pki_directory }}"
    pki_passphrase: "{{ smoke_test_pki_passphrase }}"
    name: "{{ __smoke_test_canary }}"
    state: canary
  # The certificate of this task may change every node, so no worker gets it.
  delegate_to: "{{ cluster_topology | quorate.kubernetes.reachable_master(lookup('quorate.kubernetes.plan', 'survey.masters')) }}"
