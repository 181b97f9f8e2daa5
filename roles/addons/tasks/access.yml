---
- name: Apply the RBAC rules
  quorate.kubernetes.manifests:
    server: "https://{{ __addons_api_address }}:{{ cluster_topology.api.port }}"
    pki_directory: "{{ addons_pki_directory }}"
    pki_passphrase: "{{ addons_pki_passphrase }}"
    templates: ["{{ addons_access_template }}"]
    objects: "{{ cluster_topology | quorate.kubernetes.call('_define/_standalone.py:list_rbac_objects') }}"
    record: access
    replace: true
