---
- name: Delete the nodes
  quorate.kubernetes.node:
    server: "{{ cluster_topology.api.local }}"
    pki_directory: "{{ remove_pki_directory }}"
    pki_passphrase: "{{ remove_pki_passphrase }}"
    nodes: "{{ remove_plan.deleted }}"
    state: absent
  when: remove_plan.deleted | length > 0

- name: Note what to change in the inventory
  quorate.kubernetes.step:
    run: _report/_summary_step.py
    next:
      - >-
        {{ __remove_when }}
        {{ 'Take ' ~ __remove_hosts | join(', ') ~ ' out of it.' if __remove_hosts else '' }}
        {{ __remove_regroup if __remove_members else '' }}
        {{ __remove_settle if cluster_topology.etcd_replaced else '' }}
        Otherwise the next run of site {{ __remove_otherwise }}.
    state: noted
  run_once: true

- name: Note which keys stay valid
  quorate.kubernetes.step:
    run: _report/_summary_step.py
    next: "{{ remove_plan.valid_keys }}"
    state: noted
  run_once: true
  when: remove_plan.valid_keys | length > 0

# Otherwise runs would leave a new host with the same name alone.
- name: End the maintenance of the hosts that have left
  quorate.kubernetes.step:
    run: _plan/_maintenance/_maintenance_record_step.py
    hosts: "{{ __remove_hosts }}"
    state: absent
    # The end of the run stores it.
    store: false
