---
- name: Test the cluster with pods, and remove them
  quorate.kubernetes.smoke_test:
    canary: "{{ __smoke_test_canary }}"
    cordoned: "{{ smoke_test_cordoned }}"
    dns_required: "{{ addons_coredns | default(omit) }}"
    image: "{{ smoke_test_image }}"
    pki_directory: "{{ smoke_test_pki_directory }}"
    pki_passphrase: "{{ smoke_test_pki_passphrase }}"
    sample: "{{ smoke_test_sample }}"
    # The API server of this master may be down, so use the load balancer.
    server: "{{ cluster_topology.api.local }}"
    volume_image: "{{ __smoke_test_volume_image if 'storage' in cluster_topology.hosts[cluster_topology.masters[0]].kinds else omit }}"
    wait_timeout: "{{ smoke_test_timeout }}"
  # The certificate of this task may change the whole cluster, so no worker gets it.
  delegate_to: "{{ cluster_topology | quorate.kubernetes.reachable_master(lookup('quorate.kubernetes.plan', 'survey.masters')) }}"
  # One test for the cluster.
  run_once: true
  register: smoke_test_result
