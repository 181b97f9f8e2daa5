---
# A running cluster gets an etcd for Events, which then goes through each playbook that touches etcd.
scenario:
  name: events
  test_sequence:
    - create
    - converge
    - verify
    - verify ../shared/secrets
    - destroy
verifier:
  # The shared tests expect a cluster that no test has changed.
  additional_files_or_dirs: []
