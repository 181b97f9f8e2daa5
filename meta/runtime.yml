---
requires_ansible: ">=2.19.0"
action_groups:
  # module_defaults for all public modules at once: group/quorate.kubernetes.all
  all:
    - cluster_info
    - etcd_access
    - etcd_info
    - etcd_maintenance
    - etcd_member
    - etcd_quorum
    - etcd_snapshot
    - etcd_version
    - kubeconfig
    - manifests
    - node
    - nodes_info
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
    # These also get a client certificate.
    api_clients_info: {action_plugin: quorate.kubernetes.api_module}
    encrypted_objects: {action_plugin: quorate.kubernetes.api_module}
    user_binding: {action_plugin: quorate.kubernetes.api_module}
