---
# A new member joins a running cluster. One host at a time runs this file, because its step has the key "each" in playbooks/files/steps.yml.
- name: Add this host as a learner
  quorate.kubernetes.etcd_member:
    name: "{{ inventory_hostname }}"
    peer_urls:
      - "{{ __etcd_peer_url }}"
    endpoint: "{{ __etcd_this.local }}"
    endpoints: "{{ __etcd_other_endpoints }}"
    unit: "{{ __etcd_this.unit }}"
    data_directory: "{{ __etcd_directory }}"
    log_directory: "{{ __etcd_log if __etcd_log_directory else omit }}"
    members: "{{ cluster_topology.etcd }}"
    rejoin: "{{ __etcd_rejoins }}"
    # A dead member that an interrupted replacement has not removed yet, and damaged ones that join after this host.
    replaces: "{{ cluster_topology.etcd_replaced | reject('in', cluster_topology.etcd) | list + __etcd_rejoining_later }}"
    # The playbook heal sets __etcd_heals. A missing record must not keep it from replacing a dead member.
    spares: "{{ [] if __etcd_heals else cluster_topology.etcd_spares }}"
    assume_healthy: "{{ __etcd_previewed }}"
    state: learner
  register: etcd_joining

# Do not wait: a learner answers no linearizable reads, so its readiness check fails.
- name: Start the learner
  quorate.kubernetes.from_definition:
    part: "{{ __etcd_this.part }}"
    module: components
    arguments:
      wait: false
      # Only the playbook site applies other settings to a member that is ready.
      allow_restart: "{{ not __etcd_rejoins }}"
  vars:
    etcd_phase: joining

- name: Promote the learner once it has caught up
  quorate.kubernetes.etcd_member:
    name: "{{ inventory_hostname }}"
    endpoint: "{{ __etcd_this.local }}"
    endpoints: "{{ __etcd_other_endpoints }}"
    unit: "{{ __etcd_this.unit }}"
    members: "{{ cluster_topology.etcd }}"
    assume_healthy: ["{{ inventory_hostname }}"]
    state: present

- name: Wait until the member is ready
  quorate.kubernetes.from_definition:
    part: "{{ __etcd_this.part }}"
    module: components
