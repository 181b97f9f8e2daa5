---
- name: Read which applications wait for the node
  quorate.kubernetes.applications_info:
    server: "{{ cluster_topology.api.local }}"
    pki_directory: "{{ workers_pki_directory }}"
    pki_passphrase: "{{ workers_pki_passphrase }}"
    returning_node: "{{ __workers_self.name }}"
  # The certificate of this task may read all Secrets, so no worker gets it.
  delegate_to: "{{ cluster_topology | quorate.kubernetes.reachable_master(lookup('quorate.kubernetes.plan', 'survey.masters')) }}"
