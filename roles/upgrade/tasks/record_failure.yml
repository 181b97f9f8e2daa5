---
- name: Record that the node failed
  ansible.builtin.group_by:
    key: nodes_failed
  changed_when: false

- name: Uncordon the node, if upgrade_uncordon_failed is set
  quorate.kubernetes.node:
    server: "{{ cluster_topology.api.local }}"
    pki_directory: "{{ upgrade_pki_directory }}"
    pki_passphrase: "{{ upgrade_pki_passphrase }}"
    name: "{{ cluster_topology.hosts[inventory_hostname].name }}"
    state: uncordoned
    wait_ready: ["{{ cluster_topology.hosts[inventory_hostname].name }}"]
    wait_timeout: 30
  # The certificate of this task may change every node, so no worker gets it.
  delegate_to: "{{ cluster_topology | quorate.kubernetes.reachable_master(lookup('quorate.kubernetes.plan', 'survey.masters')) }}"
  when: upgrade_uncordon_failed | bool
  # A second failure must not hide the first one, which is reported later.
  failed_when: false
