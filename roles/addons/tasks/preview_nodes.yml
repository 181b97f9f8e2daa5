---
# Unlike nodes.yml, it leaves out no worker that is NotReady, because the run may still repair it.
- name: Compare the labels and taints of the nodes
  quorate.kubernetes.node:
    server: "{{ cluster_topology.api.local }}"
    pki_directory: "{{ addons_pki_directory }}"
    pki_passphrase: "{{ addons_pki_passphrase }}"
    nodes: "{{ __addons_nodes }}"
  # The certificate of this task may change every node, so no worker gets it.
  delegate_to: "{{ cluster_topology | quorate.kubernetes.reachable_master(lookup('quorate.kubernetes.plan', 'survey.masters')) }}"

- name: Find the nodes that the cloud controller manager has to initialize
  ansible.builtin.include_tasks: cloud_nodes.yml
  when: cluster_topology.has_cloud_provider
