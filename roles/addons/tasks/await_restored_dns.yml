---
- name: Wait until each DNS server knows a new Service, and restart those of CoreDNS that do not
  quorate.kubernetes.restored_dns:
    server: "https://127.0.0.1:{{ cluster_topology.api.port }}"
    pki_directory: "{{ addons_pki_directory }}"
    pki_passphrase: "{{ addons_pki_passphrase }}"
    domain: "{{ cluster_topology.domain }}"
    managed: "{{ addons_coredns | bool and (not cluster_topology.network.is_own or __addons_expects_network) }}"
    own_network: "{{ cluster_topology.network.is_own }}"
    wait_timeout: "{{ addons_ready_timeout | int + 120 }}"
