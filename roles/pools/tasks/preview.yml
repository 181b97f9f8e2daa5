---
- name: Compare what is published
  ansible.builtin.import_tasks: publish.yml

# Machines come and go, so their names are no part of a plan.
- name: Compare the nodes
  when: __pools_approver_runs and __pools_releases
  block:
    - name: Read the nodes
      quorate.kubernetes.nodes_info:
        server: "{{ __pools_server }}"
        pki_directory: "{{ pools_pki_directory }}"
        pki_passphrase: "{{ pools_pki_passphrase }}"
        pool_revisions: "{{ __pools_revisions }}"
      register: __pools_read

    - name: Note that labels and taints differ
      quorate.kubernetes.step:
        run: _plan/_run/_plan_note_step.py
        kind: pools
        name: labels and taints
        action: set
        content: ["{{ cluster_topology.pools }}"]
        details: "{{ __pools_plan.properties | map(attribute='name') | list }}"
        of_cluster: true
      when: __pools_plan.properties | length > 0

    - name: Note that nodes get the revision
      quorate.kubernetes.step:
        run: _plan/_run/_plan_note_step.py
        kind: pools
        name: nodes
        action: "{{ 'drain_and_update' if __pools_drained_batches | length > 0 else 'update' }}"
        content: ["{{ __pools_revisions }}"]
        details: "{{ __pools_plan.batches | flatten + __pools_plan.not_ready }}"
        of_cluster: true
      when: __pools_plan.batches | length > 0 or __pools_plan.not_ready | length > 0
