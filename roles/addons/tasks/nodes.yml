---
- name: Label the nodes and wait until they are ready
  quorate.kubernetes.node:
    server: "{{ cluster_topology.api.local }}"
    pki_directory: "{{ addons_pki_directory }}"
    pki_passphrase: "{{ addons_pki_passphrase }}"
    nodes: "{{ __addons_nodes }}"
    # With a CNI of the user, await_network.yml waits.
    wait_ready: "{{ __addons_nodes | map(attribute='name') if __addons_waits | default(not cluster_topology.network.is_own) else [] }}"
    wait_timeout: "{{ addons_ready_timeout }}"
  # The certificate of this task may change every node, so no worker gets it.
  delegate_to: "{{ cluster_topology | quorate.kubernetes.reachable_master(lookup('quorate.kubernetes.plan', 'survey.masters')) }}"
  register: __addons_ready
  failed_when: __addons_ready is failed and not __addons_goes_on

- name: Leave out the workers that are not ready
  ansible.builtin.add_host:
    name: "{{ item }}"
    groups: workers_left_out
  loop: "{{ __addons_late if __addons_ready.not_ready | default({}) else [] }}"
  changed_when: false
