---
- name: Restore the data from the snapshot
  quorate.kubernetes.etcd_snapshot:
    path: "{{ etcd_restore_path }}"
    name: "{{ inventory_hostname }}"
    peer_urls:
      - "{{ __etcd_self.peer_url }}"
    initial_cluster: "{{ cluster_topology.etcd_initial_cluster }}"
    token: "{{ __etcd_token }}"
    minimum_revision: "{{ __etcd_minimum_revision }}"
    data_directory: "{{ etcd_data_directory }}"
    log_directory: "{{ etcd_log_directory or omit }}"
    replaces: "{{ __etcd_replaces }}"
    state: restored
  register: etcd_restored
  # In check mode the snapshot was not copied to the host.
  when: not ansible_check_mode

# A member becomes ready only once a quorum runs. So start all members before waiting for any.
- name: Start the members of the restored cluster
  quorate.kubernetes.from_definition:
    part: "{{ __etcd_this.part }}"
    module: components
    arguments:
      wait: false

- name: Wait until the members have a quorum
  quorate.kubernetes.etcd_quorum:
    action: confirm
    name: "{{ inventory_hostname }}"
    unit: etcd.service
    endpoints: "{{ __etcd_other_endpoints }}"
    wait: "{{ etcd_ready_timeout }}"
    # The snapshot has the alarms of former members.
    ignore_alarms: [NOSPACE, CORRUPT]
  # In check mode nothing was started.
  when: not ansible_check_mode

- name: Disarm the alarms of the snapshot
  quorate.kubernetes.etcd_maintenance:
    endpoints: "{{ __etcd_other_endpoints }}"
    compact: never
    defragment: never
  # Alarms belong to the cluster. If the database is still full, etcd raises the alarm again.
  run_once: true
  # In check mode nothing was started.
  when: not ansible_check_mode

- name: Keep lost masters from starting with the former data
  quorate.kubernetes.etcd_fence:
    endpoints: "{{ __etcd_other_endpoints }}"
    clusters: "{{ __etcd_replaces | list }}"
  # The record belongs to the cluster.
  run_once: true
  # In check mode nothing was started.
  when: __etcd_replaces | length > 0 and not ansible_check_mode

- name: Report where the former data is
  ansible.builtin.debug:
    msg: "The former etcd data on this host is in {{ etcd_restored.data_moved_to }}. Delete it when you no longer need it."
  when: etcd_restored.data_moved_to is defined
