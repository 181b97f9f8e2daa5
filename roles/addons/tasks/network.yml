---
# No wait, because some of its pods may need the cloud controller manager. Ready nodes show that it works.
- name: Apply the CNI of the inventory
  quorate.kubernetes.manifests:
    server: "https://127.0.0.1:{{ cluster_topology.api.port }}"
    pki_directory: "{{ addons_pki_directory }}"
    pki_passphrase: "{{ addons_pki_passphrase }}"
    objects: "{{ addons_network_objects | quorate.kubernetes.as_declared('addons_network_objects') }}"
    text: "{{ addons_network_text }}"
    files: "{{ addons_network_files | quorate.kubernetes.as_list }}"
    relative_to: "{{ inventory_dir | default(none) }}"
    reducible: "{{ addons_remove | quorate.kubernetes.as_list }}"
    jobs_once: true
    record: network
