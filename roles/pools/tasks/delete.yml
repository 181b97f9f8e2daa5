---
# A machine may have joined since the run began.
- name: Check the nodes
  ansible.builtin.import_tasks: check_deleted.yml

- name: Delete the tokens and definitions
  quorate.kubernetes.step:
    run: _operations/_pools/_pool_definitions_step.py
    server: "{{ __pools_server }}"
    pki_directory: "{{ pools_pki_directory }}"
    pki_passphrase: "{{ pools_pki_passphrase }}"
    former: "{{ lookup('quorate.kubernetes.plan', 'survey.former_pools') }}"

- name: Delete the access rules, if no pool is left
  quorate.kubernetes.manifests:
    server: "{{ __pools_server }}"
    pki_directory: "{{ pools_pki_directory }}"
    pki_passphrase: "{{ pools_pki_passphrase }}"
    templates: ["{{ pools_access_template }}"]
    state: absent
  when: not cluster_topology.pools
