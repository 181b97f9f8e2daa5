---
- name: Test the canary
  when: not ansible_check_mode  # it has not changed, and check mode creates no pods
  block:
    - name: Run the checks
      ansible.builtin.import_tasks: run.yml

    - name: Fail if a check has failed
      ansible.builtin.assert:
        that: smoke_test_result.passed
        fail_msg: |-
          {{ smoke_test_result.verdict }}
          It stays cordoned, and the next run tests it again. See docs/upgrades.md#the-canary-fails.
        quiet: true

- name: Uncordon the canary
  quorate.kubernetes.node:
    server: "{{ cluster_topology.api.local }}"
    pki_directory: "{{ smoke_test_pki_directory }}"
    pki_passphrase: "{{ smoke_test_pki_passphrase }}"
    name: "{{ __smoke_test_canary }}"
    state: canary_passed
  # The certificate of this task may change every node, so no worker gets it.
  delegate_to: "{{ cluster_topology | quorate.kubernetes.reachable_master(lookup('quorate.kubernetes.plan', 'survey.masters')) }}"
