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
    # The playbook restore sets it.
    restores: "{{ __cluster_restores | default(false) }}"
    allow_workspace: "{{ pki_allow_workspace }}"
