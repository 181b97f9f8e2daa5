---
# The cluster is built behind a security group.
# Two of three masters lose their power. The cluster is recovered from the third, and then they return. Finally all get new addresses.
scenario:
  name: recovery
  test_sequence:
    - create
    - side_effect prepare.yml
    - verify firewall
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
