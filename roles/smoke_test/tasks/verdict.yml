---
- name: Fail if a check has failed
  ansible.builtin.assert:
    that: __smoke_test_result.passed
    fail_msg: "{{ __smoke_test_result.verdict }}"
    quiet: true
  vars:
    __cluster_is_reported: true
  # One verdict for the cluster.
  run_once: true
