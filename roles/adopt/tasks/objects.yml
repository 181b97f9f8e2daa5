---
- name: "{{ __adopt_objects.title }}"  # noqa: name[template] - the name of the step
  quorate.kubernetes.adopted_objects:
    # kubeadm's certificate lacks 127.0.0.1.
    server: "{{ cluster_topology.api.servers[__adopt_master] }}"
    pki_directory: "{{ pki_directory | default(cluster_topology.directory ~ '/pki') }}"
    pki_passphrase: "{{ pki_passphrase | default('') }}"
    state: "{{ __adopt_objects.state }}"
    node: "{{ __adopt_self.name }}"
    nodes: "{{ ansible_play_hosts | map('extract', cluster_topology.hosts, 'name') | list if __adopt_objects.state == 'adopted' else [] }}"
    since: "{{ __adopt_reinstated.kubelet_started | default(0) }}"
    daemon_sets: "{{ __adopt_daemon_sets }}"
    coredns: "{{ addons_coredns | default(true) }}"
    wait_timeout: "{{ adopt_timeout }}"
  # The certificate of this task may change everything, so no worker gets it.
  delegate_to: "{{ __adopt_master }}"
