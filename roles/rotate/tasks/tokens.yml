---
- name: Load the API server flags
  ansible.builtin.import_role:
    name: quorate.kubernetes.masters
    tasks_from: definition
    public: true

- name: Find tokens that the old key signed
  quorate.kubernetes.service_account_tokens_info:
    server: "https://127.0.0.1:{{ cluster_topology.api.port }}"
    pki_directory: "{{ rotate_pki_directory }}"
    pki_passphrase: "{{ rotate_pki_passphrase }}"
    api_server_flags: "{{ __masters_api_server_flags | quorate.kubernetes.merge_settings(masters_api_server_flags) }}"
  # The step rotation reads the result.
  register: rotate_tokens
  when: rotate_stage.next.service_account | default('') == 'drop'
