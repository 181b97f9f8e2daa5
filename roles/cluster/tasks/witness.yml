---
- name: Check the inventory and the keys against the running cluster
  quorate.kubernetes.witness:
    host: "{{ __cluster_witness }}"
    purpose: "{{ __cluster_purpose }}"
    lost: "{{ cluster_lost_hosts | quorate.kubernetes.as_list }}"
    provisional: "{{ __cluster_updates_records }}"
    leaving: "{{ __cluster_leaving }}"
    all_nodes: "{{ __cluster_needs_all_nodes }}"
    again: "{{ __cluster_asks_again }}"
    older_keys: "{{ restore_older_keys | default(false) }}"
    applies_settings: "{{ __cluster_refuses != 'unusable' and __cluster_purpose == 'change' }}"
    allow_outdated: "{{ cluster_allow_outdated_checkout }}"
    start_empty: "{{ cluster_start_empty }}"
    snapshot_directory: "{{ etcd_snapshot_destination | default(cluster_topology.directory ~ '/snapshots', true) }}"
  delegate_to: "{{ __cluster_witness }}"  # also if the limit leaves it out
  loop: "{{ lookup('quorate.kubernetes.plan', 'cluster.witnesses') }}"
  loop_control:
    loop_var: __cluster_witness
    break_when: __cluster_heard is failed or __cluster_heard is skipped or __cluster_heard.enough
  register: __cluster_heard
  # One verdict for all hosts.
  run_once: true
