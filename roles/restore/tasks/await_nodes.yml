---
- name: Wait until the Nodes that this run has not restarted report to the API, or are NotReady
  quorate.kubernetes.restored_nodes:
    server: "https://127.0.0.1:{{ cluster_topology.api.port }}"
    pki_directory: "{{ __restore_pki_directory }}"
    pki_passphrase: "{{ pki_passphrase | default('') }}"
    restarted: "{{ __restore_restarted | map('extract', cluster_topology.hosts, 'name') | list }}"
