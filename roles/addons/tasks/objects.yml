---
- name: Apply the objects of the inventory
  quorate.kubernetes.manifests:
    server: "https://127.0.0.1:{{ cluster_topology.api.port }}"
    pki_directory: "{{ addons_pki_directory }}"
    pki_passphrase: "{{ addons_pki_passphrase }}"
    objects: "{{ addons_objects | quorate.kubernetes.as_list }}"
    text: "{{ addons_text }}"
    files: "{{ addons_files | quorate.kubernetes.as_list }}"
    relative_to: "{{ inventory_dir | default(none) }}"
    record: objects
