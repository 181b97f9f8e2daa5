---
# Two of three etcd members are lost, and the cluster is restored from a snapshot. Then one is lost, and the watcher replaces it by a spare.
scenario:
  name: heal
  test_sequence:
    - create
    - converge
    - verify restore
    - verify
    - verify ../shared/secrets
    - destroy
verifier:
  # The shared tests expect a cluster that no test has changed.
  additional_files_or_dirs: []
  options:
    # Within a file, each test needs the cluster that the one before it has left.
    exitfirst: true
