---
- name: Encrypt all stored objects with the new key
  quorate.kubernetes.encrypted_objects:
    server: "https://127.0.0.1:{{ cluster_topology.api.port }}"
    resources: "{{ masters_encrypted_resources | default(['secrets']) | quorate.kubernetes.as_list }}"
    # Also those that were taken out of the list. Their values are decrypted.
    paths: "{{ hostvars[cluster_topology.etcd | first].rotate_encryption.paths }}"
    pki_directory: "{{ rotate_pki_directory }}"
    pki_passphrase: "{{ rotate_pki_passphrase }}"
  when: "'encryption' in __rotate_chosen"
