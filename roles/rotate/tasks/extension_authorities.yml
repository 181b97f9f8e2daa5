---
# API servers only add CAs to this ConfigMap. Extension API servers read it, so they would trust the old CAs until those expire.
- name: Delete the ConfigMap, which the API servers create again with the current CAs
  quorate.kubernetes.manifests:
    server: "https://127.0.0.1:{{ cluster_topology.api.port }}"
    pki_directory: "{{ rotate_pki_directory }}"
    pki_passphrase: "{{ rotate_pki_passphrase }}"
    objects:
      - apiVersion: v1
        kind: ConfigMap
        metadata:
          name: extension-apiserver-authentication
          namespace: kube-system
    state: absent
  when: "'kubernetes' in __rotate_chosen or 'front_proxy' in __rotate_chosen or 'pools' in __rotate_chosen"
