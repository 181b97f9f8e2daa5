---
- name: Apply the add-ons
  quorate.kubernetes.manifests:
    server: "https://127.0.0.1:{{ cluster_topology.api.port }}"
    pki_directory: "{{ addons_pki_directory }}"
    pki_passphrase: "{{ addons_pki_passphrase }}"
    templates: "{{ __addons_templates }}"
    wait: "{{ not cluster_topology.network.is_own or __addons_expects_network }}"
    wait_timeout: "{{ addons_ready_timeout }}"
    record: addons
