---
# An ordinary user with a new home and a fresh clone types the first pages, from the installation to a running cluster.
scenario:
  name: readme
  test_sequence:
    - create
    - verify
    - verify ../shared/secrets
    - destroy
verifier:
  additional_files_or_dirs: []
  # Each test needs the cluster that the one before it has left.
  options:
    exitfirst: true
