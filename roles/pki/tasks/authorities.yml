---
- name: Create missing CAs
  quorate.kubernetes.authorities:
    pki_directory: "{{ pki_directory }}"
    passphrase: "{{ pki_passphrase }}"
    days: "{{ pki_authority_days }}"
    key_type: "{{ pki_key_type }}"
    # Hosts that may have certificates of these CAs. Unused spares have none.
    hosts: "{{ cluster_topology.in_use }}"
    kubeconfig: "{{ pki_admin_kubeconfig or omit }}"
    restores: "{{ __pki_restores }}"
    allow_workspace: "{{ pki_allow_workspace }}"
  # They are files of the control node. All hosts of the play get the fact.
  run_once: true
  register: __pki_checked
