---
- name: Read the volumes from the API
  quorate.kubernetes.nodes_info:
    server: "{{ cluster_topology.api.local }}"
    pki_directory: "{{ reset_pki_directory }}"
    pki_passphrase: "{{ reset_pki_passphrase }}"
    volumes: true
    # A broken cluster can be reset too.
    required: false
  # The certificate of this task may change the whole cluster, so no worker gets it.
  delegate_to: "{{ cluster_topology | quorate.kubernetes.reachable_master(lookup('quorate.kubernetes.plan', 'survey.masters')) }}"
  # Any master can list all volumes.
  run_once: true
  register: __reset_read
  when: __reset_nodes | length > 0

- name: Look for volumes on the disk, if the API does not answer
  quorate.kubernetes.host_reset:
    runtime_directories: "{{ reset_runtime_directories | quorate.kubernetes.as_list }}"
    storage_directory: "{{ __reset_storage_directory }}"
  check_mode: true
  diff: false
  changed_when: false
  register: __reset_disk
  when: "'volumes' not in __reset_read and __reset_is_node"
