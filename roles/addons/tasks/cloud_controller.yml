---
- name: Apply the cloud controller manager
  quorate.kubernetes.manifests:
    server: "https://127.0.0.1:{{ cluster_topology.api.port }}"
    pki_directory: "{{ addons_pki_directory }}"
    pki_passphrase: "{{ addons_pki_passphrase }}"
    objects: "{{ addons_cloud_objects | quorate.kubernetes.as_declared('addons_cloud_objects') }}"
    text: "{{ addons_cloud_text }}"
    files: "{{ addons_cloud_files | quorate.kubernetes.as_list }}"
    relative_to: "{{ inventory_dir | default(none) }}"
    wait: "{{ __addons_waits_for_cloud }}"
    wait_timeout: "{{ addons_ready_timeout }}"
    reducible: "{{ addons_remove | quorate.kubernetes.as_list }}"
    jobs_once: true
    record: cloud
