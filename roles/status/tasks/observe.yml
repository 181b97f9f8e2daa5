---
# Unreachable hosts are part of the report, so no task here may stop the run.
- name: Observe the host
  quorate.kubernetes.host_facts:
    purpose: status
  ignore_unreachable: true
  # The report lists the failure.
  ignore_errors: true
  # For hosts that keep the connection open but do not answer.
  timeout: 60
  register: status_host

- name: Query the API, and etcd if it runs on the same host
  quorate.kubernetes.cluster_info:
    servers: "{{ cluster_topology.api.servers }}"
    gather: [nodes, addons]
    symptoms: true
    in_maintenance: "{{ __status_nodes_out | map('quorate.kubernetes.node_name') | list }}"
    cluster_domain: "{{ cluster_topology.domain if addons_coredns | default(true) | bool else '' }}"
    dns_address: "{{ cluster_topology.services.dns }}"
    name_servers: "{{ __status_results[__status_master].ansible_facts.host_observation.dns.name_servers | default([]) }}"
    etcd_endpoints: "{{ __status_endpoints if __status_master in cluster_topology.etcd else [] }}"
    pki_directory: "{{ status_pki_directory }}"
    pki_passphrase: "{{ status_pki_passphrase }}"
  # The certificate of this task has all rights, so no worker gets it.
  delegate_to: "{{ __status_master | default(inventory_hostname, true) }}"
  # One answer for the cluster.
  run_once: true
  # The report lists the failure.
  ignore_errors: true
  when: __status_master | length > 0
  register: status_cluster

- name: Query etcd on a host of its own
  quorate.kubernetes.etcd_info:
    endpoints: "{{ __status_endpoints }}"
    required: false
  # Only hosts of etcd have a certificate for this.
  delegate_to: "{{ __status_member | default(inventory_hostname, true) }}"
  # One answer for the cluster.
  run_once: true
  ignore_unreachable: true
  # The report lists the failure.
  ignore_errors: true
  when:
    - __status_member | length > 0
    - status_cluster.etcd is not defined
  register: status_etcd

- name: Report the cluster state
  quorate.kubernetes.step:
    run: _report/_status/_status_step.py
    backup_days: "{{ status_backup_days }}"
    backup_directory: "{{ etcd_snapshot_destination | default(cluster_topology.directory ~ '/snapshots') }}"
    begun: "{{ status_found.begun | default(0) }}"
    certificate_days: "{{ pki_certificate_days | default(omit) }}"
    checksum_file: "{{ artifacts_lock_file | default(cluster_topology.directory ~ '/artifacts.lock.txt') }}"
    coredns: "{{ addons_coredns | default(omit) }}"
    directory: "{{ status_directory }}"
    drill_days: "{{ status_drill_days }}"
    kubeconfig: "{{ pki_admin_kubeconfig | default(cluster_topology.directory ~ '/admin.kubeconfig') }}"
    pki_directory: "{{ status_pki_directory }}"
    renew_before_days: "{{ pki_renew_before_days | default(omit) }}"
    wait: "{{ status_wait }}"
  # One report for the cluster.
  run_once: true
  register: status_found
