---
# A directory of the user outlasts a reset, and a disk may outlast its host.
- name: Keep the snapshots of a former cluster from expiring
  quorate.kubernetes.etcd_snapshot:
    path: "{{ etcd_snapshot_directory }}"
    state: set_aside
  when: __etcd_instance == 'objects'

# A member becomes ready only once a quorum runs. So start all members before waiting for any.
- name: Start the members of the new cluster
  quorate.kubernetes.from_definition:
    part: "{{ __etcd_this.part }}"
    module: components
    arguments:
      wait: false
  vars:
    etcd_phase: new

- name: Wait until the members have a quorum
  quorate.kubernetes.etcd_quorum:
    action: confirm
    name: "{{ inventory_hostname }}"
    unit: "{{ __etcd_this.unit }}"
    endpoint: "{{ __etcd_this.local }}"
    endpoints: "{{ __etcd_other_endpoints }}"
    wait: "{{ etcd_ready_timeout }}"
    assume_healthy: ["{{ inventory_hostname }}"]

# Write this only once the cluster has a quorum. Until then the bootstrap can be resumed.
- name: Record that the cluster is bootstrapped
  quorate.kubernetes.from_definition:
    part: "{{ __etcd_this.part }}"
    module: components
