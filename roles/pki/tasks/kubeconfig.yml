---
- name: Write the kubeconfigs on the control node
  quorate.kubernetes.kubeconfig:
    path: "{{ item.path }}"
    common_name: "{{ item.name }}"
    organizations: "{{ item.groups }}"
    server: "{{ cluster_topology.api.endpoint }}"
    keep_server: "{{ not cluster_topology.api.has_own_endpoint }}"
    # One more context for each API server, for use when the endpoint is down.
    other_servers: "{{ cluster_topology.api.servers }}"
    cluster_name: "{{ cluster_topology.label or cluster_topology.name }}"
    qualify_user: "{{ cluster_topology.label | length > 0 }}"
    # A file of a person is easily copied, so by default it does not last as long as the CA.
    days: "{{ pki_certificate_days | int or 365 }}"
    renew_before_days: "{{ pki_renew_before_days }}"
    renew_only: "{{ __pki_renew_only }}"
    pki_directory: "{{ pki_directory }}"
    passphrase: "{{ pki_passphrase }}"
  loop: "{{ __pki_kubeconfigs | selectattr('path') }}"
  loop_control:
    label: "{{ item.path }}"
