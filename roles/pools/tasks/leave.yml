---
# Otherwise they would join again as soon as their Nodes are deleted.
- name: Have the agents reset their machines
  quorate.kubernetes.pool_nodes:
    server: "{{ __pools_server }}"
    pki_directory: "{{ pools_pki_directory }}"
    pki_passphrase: "{{ pools_pki_passphrase }}"
    names: "{{ __pools_leaving }}"
    state: absent
    wait_timeout: "{{ pools_ready_timeout }}"
  vars:
    # Only ready nodes are drained, and no compromised ones.
    __pools_leaving: "{{ remove_plan.drained | map(attribute='name') | list }}"
  when: __pools_leaving | length > 0
