---
- name: Fail if something is broken
  ansible.builtin.assert:
    that: __status_report.state != 'broken'
    fail_msg: >-
      {{ __status_report.cluster }} is broken, or could not be checked.
      The report above says what to do.{{ lookup('quorate.kubernetes.plan', 'contact_report') }}
    quiet: true
  vars:
    __cluster_is_reported: true
  # One verdict for the cluster.
  run_once: true
