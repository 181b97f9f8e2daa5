---
__smoke_test_image_source: >-
  {{ artifacts_images
  | default('archives' if artifacts_bundle | default('') or artifacts_source | default('official') == 'directory' else 'registry') }}
__smoke_test_volume_image: "{{ addons_storage_helper_image | default(cluster_topology.images.busybox[__smoke_test_image_source]) }}"

# All hosts of the test have its result, but localhost does not.
__smoke_test_result: "{{ hostvars[lookup('quorate.kubernetes.plan', 'cluster.hosts') | select('in', ansible_play_hosts_all) | first].smoke_test_result }}"
