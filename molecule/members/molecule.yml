---
# Add a master, and add, replace, move and remove etcd members while clients use the cluster.
scenario:
  name: members
  test_sequence:
    - create
    - converge
    - verify
    - verify last
    - verify ../shared/secrets
    - destroy
verifier:
  # The shared tests expect a cluster that no test has changed.
  additional_files_or_dirs: []
  options:
    # Within a file, each test needs the cluster that the one before it has left.
    exitfirst: true
