---
# Digests of the official files that the collection knows.
__artifacts_digests: "{{ role_path }}/files/digests.txt"

# The binaries that the host should have, as the module artifacts takes them.
__artifacts_definition:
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
  delivery: "{{ artifacts_delivery }}"
  lock_file: "{{ artifacts_lock_file }}"
  digests: "{{ __artifacts_digests }}"
  accept_unpinned: "{{ artifacts_accept_unpinned | quorate.kubernetes.as_list }}"
