---
- name: Read what limits the waves
  quorate.kubernetes.nodes_info:
    server: "{{ cluster_topology.api.local }}"
    pki_directory: "{{ workers_pki_directory }}"
    pki_passphrase: "{{ workers_pki_passphrase }}"
    wave_limits: true
    # The run may have to repair the API. Then it drains one node at a time.
    required: false
  # The certificate of this task may read all Secrets, so no worker gets it.
  delegate_to: "{{ cluster_topology | quorate.kubernetes.reachable_master(lookup('quorate.kubernetes.plan', 'survey.masters')) }}"
  register: __workers_limits
  # One answer for all hosts.
  run_once: true
