---
- name: Wait until every API server refuses the user
  quorate.kubernetes.expelled_nodes:
    server: "{{ cluster_topology.api.local }}"
    pki_directory: "{{ pki_directory }}"
    pki_passphrase: "{{ pki_passphrase }}"
    names: []
    revoked_users: ["{{ pki_user }}"]
    servers: "{{ cluster_topology.api.servers | dict2items | rejectattr('key', 'in', cluster_topology.maintenance) | items2dict }}"

- name: Delete the bindings that this playbook has made for the user
  quorate.kubernetes.user_binding:
    server: "{{ cluster_topology.api.local }}"
    pki_directory: "{{ pki_directory }}"
    pki_passphrase: "{{ pki_passphrase }}"
    user: "{{ pki_user }}"
    state: absent

- name: Check that no master lacks the revocation
  ansible.builtin.assert:
    that: __pki_uninformed | length == 0
    fail_msg: >-
      {{ __pki_uninformed | join(', ') }} has not got the revocation, so its API server would still accept {{ pki_user }}.
      Run this playbook again without a limit, when all masters are in service.
    quiet: true
  vars:
    __pki_uninformed: "{{ cluster_topology.masters | reject('in', ansible_play_hosts) | list }}"
