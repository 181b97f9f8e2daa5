---
- name: Apply the RBAC rules
  quorate.kubernetes.manifests:
    server: "https://{{ __addons_api_address }}:{{ cluster_topology.api.port }}"
    pki_directory: "{{ addons_pki_directory }}"
    pki_passphrase: "{{ addons_pki_passphrase }}"
    templates: ["{{ addons_access_template }}"]
    objects: "{{ cluster_topology | quorate.kubernetes.standalone_access }}"
    record: access
    replace: true
