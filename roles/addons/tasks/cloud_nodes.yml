---
- name: Wait until the cloud controller manager has initialized the nodes
  quorate.kubernetes.node:
    server: "{{ cluster_topology.api.local }}"
    pki_directory: "{{ addons_pki_directory }}"
    pki_passphrase: "{{ addons_pki_passphrase }}"
    nodes: "{{ __addons_nodes }}"
    state: initialized
    wait_timeout: "{{ addons_ready_timeout }}"
  # The certificate of this task may change every node, so no worker gets it.
  delegate_to: "{{ cluster_topology | quorate.kubernetes.reachable_master(lookup('quorate.kubernetes.plan', 'survey.masters')) }}"
  when: addons_cloud_runs | bool and __addons_expects_network
