---
# The upkeep of a cluster that needs no second host: renewals, lost CA keys, encryption, timers, pipelines and backup storage.
scenario:
  name: upkeep
  test_sequence:
    - create
    - converge
    - verify
    - verify last
    - verify ../shared/secrets
    - destroy
verifier:
  additional_files_or_dirs: []
  options:
    # Within a file, each test needs the cluster that the one before it has left.
    exitfirst: true
