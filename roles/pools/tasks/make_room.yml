---
# A new pool, or a higher maximum, lets machines join. They must not get a version that the canary has yet to test.
- name: Publish the pools
  ansible.builtin.include_tasks: publish.yml
  when: lookup('quorate.kubernetes.plan', 'changes.canaries') | length == 0

- name: Let more pods onto the nodes
  when: __pools_can_ask and __pools_releases
  block:
    - name: Read the nodes
      quorate.kubernetes.nodes_info:
        server: "{{ __pools_server }}"
        pki_directory: "{{ pools_pki_directory }}"
        pki_passphrase: "{{ pools_pki_passphrase }}"
      register: __pools_read

    - name: Add labels and remove taints
      quorate.kubernetes.node:
        server: "{{ __pools_server }}"
        pki_directory: "{{ pools_pki_directory }}"
        pki_passphrase: "{{ pools_pki_passphrase }}"
        nodes: "{{ __pools_plan.properties }}"
        state: room
        skip_missing: true
      when: __pools_plan.properties | length > 0
