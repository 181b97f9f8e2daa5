---
# An API server is ready only while the etcd for Events has a quorum.
- name: Test the connection to the etcd for Events
  quorate.kubernetes.etcd_quorum:
    action: connect
    name: "{{ inventory_hostname }}"
    endpoint: ""
    endpoints: "{{ cluster_topology.etcd_events_urls.values() | list }}"
    ca: /etc/kubernetes/pki/etcd-ca.crt
    certificate: /etc/kubernetes/kube-apiserver/etcd-client.crt
    key: /etc/kubernetes/kube-apiserver/etcd-client.key
    required: false
  register: __masters_events

- name: Check that the etcd for Events has quorum
  ansible.builtin.assert:
    that: __masters_events.allowed
    fail_msg: >-
      The API server was not changed, because it would not be ready without the etcd for Events. {{ __masters_events.explanation }}
      Run the playbook site for all hosts, which builds or repairs it. To do without it, add -e cluster_events_store=shared
    quiet: true
