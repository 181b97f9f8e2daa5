---
- name: Read versions, health and risks from the API
  quorate.kubernetes.cluster_info:
    servers: "{{ cluster_topology.api.servers }}"
    pki_directory: "{{ upgrade_pki_directory }}"
    pki_passphrase: "{{ upgrade_pki_passphrase }}"
  # The certificate of this task may change every node, so no worker gets it.
  delegate_to: "{{ cluster_topology | quorate.kubernetes.reachable_master(lookup('quorate.kubernetes.plan', 'survey.masters')) }}"
  # With run_once here, all hosts of the play get the answer, even if only one of them includes this file.
  run_once: true
  register: upgrade_cluster
