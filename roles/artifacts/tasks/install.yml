---
# Besides Ansible, _one_pass.py, _stand_in.py and _artifact_settings.py read this file.
# Before you edit it, see plugins/plugin_utils/_definitions/README.md.

- name: "Put the missing binaries on the {{ 'host' if artifacts_state == 'present' else 'control node' }}"
  quorate.kubernetes.artifacts:
    packages: >-
      {{ artifacts_extra | quorate.kubernetes.as_mapping
      | quorate.kubernetes.artifact_packages(images=cluster_topology.further_images if artifacts_bundle else {}, without=__artifacts_later_files) }}
    kinds: "{{ cluster_topology.hosts[inventory_hostname].kinds | reject('in', __artifacts_later_kinds) | list }}"
    versions: "{{ cluster_topology.versions }}"
    trial_version: "{{ cluster_topology.trial.version | default('') }}"
    destination: "{{ cluster_topology.binaries.kubernetes | dirname | dirname }}"
    images: "{{ artifacts_images == 'archives' }}"
    source: "{{ 'directory' if artifacts_bundle else artifacts_source }}"
    mirror: "{{ artifacts_mirror }}"
    directory: "{{ artifacts_directory }}"
    unpacked_bundle: "{{ artifacts_bundle }}"
    cache: "{{ artifacts_cache }}"
    delivery: "{{ 'push' if artifacts_bundle else artifacts_delivery }}"
    lock_file: "{{ artifacts_lock_file }}"
    digests: "{{ __artifacts_digests }}"
    accept_unpinned: "{{ artifacts_accept_unpinned | quorate.kubernetes.as_list }}"
    refusals: "{{ artifacts_refusals | quorate.kubernetes.as_list | default(omit, true) }}"
    state: "{{ artifacts_state }}"
    group: "{{ __artifacts_group if artifacts_state == 'fetched' else '' }}"
  register: __artifacts_result
  # Joining a group is no change.
  changed_when: artifacts_state == 'present' and __artifacts_result is changed
