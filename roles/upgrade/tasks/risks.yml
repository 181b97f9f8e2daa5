---
- name: Read the APIs, Helm releases and pods
  quorate.kubernetes.upgrade_info:
    servers: "{{ cluster_topology.api.servers }}"
    pki_directory: "{{ upgrade_pki_directory }}"
    pki_passphrase: "{{ upgrade_pki_passphrase }}"
  # The certificate of this task may read all Secrets, so no worker gets it.
  delegate_to: "{{ cluster_topology | quorate.kubernetes.reachable_master(lookup('quorate.kubernetes.plan', 'survey.masters')) }}"
  # With run_once here, all hosts of the play get the answer, even if only one of them includes this file.
  run_once: true
  register: __upgrade_risks
