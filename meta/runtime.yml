---
requires_ansible: ">=2.19.0"
action_groups:
  # module_defaults for all modules at once: group/quorate.kubernetes.all
  all:
    - access_record
    - addon_records
    - addons
    - adopted_host
    - adopted_objects
    - adoption_plan
    - api_clients_info
    - api_servers_info
    - applications_info
    - artifacts
    - audit_log_info
    - authorities
    - backup_check
    - build_permit
    - builtin
    - bundle
    - bundle_check
    - bundled_packages
    - certificates
    - cluster_info
    - cluster_lock
    - cluster_records
    - compare_host
    - component_plan
    - components
    - components_info
    - connection_check
    - connection_probe
    - diagnosis
    - drill
    - encrypted_objects
    - etcd_access
    - etcd_bootstrap
    - etcd_data
    - etcd_drill
    - etcd_encryption_info
    - etcd_fence
    - etcd_healing
    - etcd_info
    - etcd_maintenance
    - etcd_member
    - etcd_quorum
    - etcd_snapshot
    - etcd_spares
    - etcd_survivors
    - etcd_version
    - expelled_nodes
    - fact_check
    - flannel_network
    - from_definition
    - helm_release
    - history_info
    - host_facts
    - host_reset
    - images
    - kubeadm_files_info
    - kubeadm_info
    - kubeadm_keys
    - kubeadm_survey
    - kubeconfig
    - left_out
    - local_backup
    - maintenance_check
    - maintenance_record
    - manifests
    - master_keys_info
    - node
    - nodes_info
    - package_locks_info
    - package_repository
    - package_upgrades_info
    - passphrases
    - pin
    - pki_archive
    - plan_file
    - plan_note
    - pool_definitions
    - pool_nodes
    - preflight
    - reboot_plan
    - rebuilt_pki
    - remote_snapshot
    - remote_state
    - removal_plan
    - restore_source
    - restored_dns
    - restored_nodes
    - restored_objects
    - rotation
    - run_check
    - run_plan
    - served_certificates
    - service_account_tokens_info
    - smoke_test
    - snapshot_objects
    - status
    - stored_objects_info
    - summary
    - timer
    - timer_check
    - topology
    - trust_store
    - units_info
    - upgrade_info
    - user_binding
    - user_data
    - window
    - witness
plugin_routing:
  modules:
    # Every module runs on a host through the class HostAction.
    adopted_host: {action_plugin: quorate.kubernetes.host_module}
    api_servers_info: {action_plugin: quorate.kubernetes.host_module}
    audit_log_info: {action_plugin: quorate.kubernetes.host_module}
    etcd_access: {action_plugin: quorate.kubernetes.host_module}
    etcd_drill: {action_plugin: quorate.kubernetes.host_module}
    etcd_encryption_info: {action_plugin: quorate.kubernetes.host_module}
    etcd_fence: {action_plugin: quorate.kubernetes.host_module}
    etcd_info: {action_plugin: quorate.kubernetes.host_module}
    etcd_maintenance: {action_plugin: quorate.kubernetes.host_module}
    etcd_member: {action_plugin: quorate.kubernetes.host_module}
    etcd_quorum: {action_plugin: quorate.kubernetes.host_module}
    etcd_version: {action_plugin: quorate.kubernetes.host_module}
    flannel_network: {action_plugin: quorate.kubernetes.host_module}
    history_info: {action_plugin: quorate.kubernetes.host_module}
    host_reset: {action_plugin: quorate.kubernetes.host_module}
    images: {action_plugin: quorate.kubernetes.host_module}
    kubeadm_files_info: {action_plugin: quorate.kubernetes.host_module}
    package_locks_info: {action_plugin: quorate.kubernetes.host_module}
    served_certificates: {action_plugin: quorate.kubernetes.host_module}
    stored_objects_info: {action_plugin: quorate.kubernetes.host_module}
    timer: {action_plugin: quorate.kubernetes.host_module}
    timer_check: {action_plugin: quorate.kubernetes.host_module}
    trust_store: {action_plugin: quorate.kubernetes.host_module}
