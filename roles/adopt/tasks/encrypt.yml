---
- name: Encrypt the stored Secrets
  quorate.kubernetes.encrypted_objects:
    server: "https://127.0.0.1:{{ cluster_topology.api.port }}"
    resources: "{{ masters_encrypted_resources | default(['secrets']) | quorate.kubernetes.as_list }}"
    pki_directory: "{{ pki_directory | default(cluster_topology.directory ~ '/pki') }}"
    pki_passphrase: "{{ pki_passphrase | default('') }}"
