---
- name: Check that a namespace or an object is named
  ansible.builtin.assert:
    that: restore_objects_namespace | length > 0 or __restore_objects_names | length > 0
    fail_msg: |-
      Nothing was changed, because no objects are named. Usage:
        -e restore_objects_namespace=NAME   restores what a namespace has lost
        -e restore_objects_names=KIND/NAME  restores single objects
      This example previews a restore, and asks for a confirmation:
        {{ 'restore_objects' | quorate.kubernetes.call('_common/_command.py:format_playbook', '-e restore_objects_namespace=default') }}
    quiet: true

- name: Look for the snapshots of the members
  ansible.builtin.import_role:
    name: quorate.kubernetes.restore
    tasks_from: ask_members

- name: Write the objects of the snapshot as manifests
  quorate.kubernetes.step:
    run: _operations/_objects/_snapshot_objects_step.py
    api_server_flags: >-
      {{ hostvars[__restore_objects_master].masters_api_server_flags | default({}) | quorate.kubernetes.as_declared('masters_api_server_flags') }}
    archive_directory: "{{ pki_archive_directory | default(cluster_topology.directory ~ '/snapshots') }}"
    archive_passphrase: "{{ pki_archive_passphrase | default(pki_passphrase) | default('') }}"
    names: "{{ __restore_objects_names }}"
    namespace: "{{ restore_objects_namespace }}"
    pki_directory: "{{ __restore_objects_pki_directory }}"
    pki_passphrase: "{{ pki_passphrase | default('') }}"
    remote_settings: "{{ cluster_remote_settings | default({}) | quorate.kubernetes.as_mapping }}"
    sha256: "{{ restore_sha256 | default('') }}"
    skip_unreadable: "{{ restore_objects_skip_unreadable }}"
    snapshot: "{{ restore_snapshot | default('latest', true) }}"
    snapshot_directory: "{{ etcd_snapshot_destination | default(cluster_topology.directory ~ '/snapshots', true) }}"
    timeout: "{{ restore_objects_timeout }}"
  # Only masters have the API server, and may see Secrets.
  delegate_to: "{{ __restore_objects_master }}"
  register: __restore_objects_manifests

- name: Create the missing objects, if that is confirmed
  quorate.kubernetes.restored_objects:
    confirmed: "{{ restore_objects_confirmed }}"
    directory: "{{ __restore_objects_manifests.directory }}"
    namespace: "{{ restore_objects_namespace }}"
    pki_directory: "{{ __restore_objects_pki_directory }}"
    pki_passphrase: "{{ pki_passphrase | default('') }}"
    # The API server of this master may be down, so use the load balancer.
    server: "{{ cluster_topology.api.local }}"
    wait_timeout: "{{ restore_objects_timeout }}"
  # The certificate of this task may change the whole cluster, so no worker gets it.
  delegate_to: "{{ __restore_objects_master }}"
