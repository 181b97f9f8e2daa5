---
# An autoscaler may delete these nodes at any time.
- name: "Drain {{ ([__pools_drained | join(', ') or 'no node'] + __pools_drain_reasons) | join('; ') }}"
  quorate.kubernetes.node:
    server: "{{ __pools_server }}"
    pki_directory: "{{ pools_pki_directory }}"
    pki_passphrase: "{{ pools_pki_passphrase }}"
    nodes: "{{ __pools_drain.nodes }}"
    state: drained
    skip_missing: true
    uncordon_on_failure: true
    wait_timeout: "{{ __pools_drain.timeout }}"
  register: __pools_evicted
  vars:
    __pools_drained: "{{ __pools_batch | select('in', __pools_drains) | list }}"
    __pools_drain_reasons: "{{ __pools_drained | map('extract', __pools_drains) | select | unique | list }}"
    __pools_drain: "{{ lookup('quorate.kubernetes.call', '_plan/_run/_drains.py:describe_batches', [__pools_drained], nodes=__pools_read.nodes)[0] }}"
  when: __pools_drained | length > 0

- name: Mark the canary
  ansible.builtin.include_role:
    name: quorate.kubernetes.smoke_test
    tasks_from: mark_canary
  vars:
    __smoke_test_canary: "{{ __pools_batch[0] }}"
  when: __pools_batch[0] in __pools_plan.canaries

- name: "Release the revision to {{ __pools_batch | join(', ') }}"
  quorate.kubernetes.pool_nodes:
    server: "{{ __pools_server }}"
    pki_directory: "{{ pools_pki_directory }}"
    pki_passphrase: "{{ pools_pki_passphrase }}"
    names: "{{ __pools_batch }}"
    revisions: "{{ __pools_revisions }}"
    wait_timeout: "{{ pools_ready_timeout }}"
  register: __pools_released

- name: Uncordon the nodes
  quorate.kubernetes.node:
    server: "{{ __pools_server }}"
    pki_directory: "{{ pools_pki_directory }}"
    pki_passphrase: "{{ pools_pki_passphrase }}"
    nodes: "{{ __pools_released.nodes }}"
    state: uncordoned
    skip_missing: true
  when: __pools_released.nodes | length > 0

- name: Test the canary
  ansible.builtin.include_role:
    name: quorate.kubernetes.smoke_test
    tasks_from: test_canary
  vars:
    __smoke_test_canary: "{{ __pools_batch[0] }}"
  when: __pools_batch[0] in __pools_plan.canaries

- name: Wait for the applications that have moved
  quorate.kubernetes.applications_info:
    server: "{{ __pools_server }}"
    pki_directory: "{{ pools_pki_directory }}"
    pki_passphrase: "{{ pools_pki_passphrase }}"
    moment: moved
    moved: "{{ __pools_evicted.moved }}"
    wait_timeout: "{{ lookup('quorate.kubernetes.call', '_plan/_run/_drains.py:describe_batches', [__pools_batch], nodes=__pools_read.nodes)[0].timeout }}"
  when: __pools_evicted.moved | default([]) | length > 0
