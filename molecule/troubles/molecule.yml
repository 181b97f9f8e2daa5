---
# Ordinary troubles of running clusters. status has to name each cause with a command that works, and site has to repair what it owns.
scenario:
  name: troubles
  test_sequence:
    - create
    - converge
    - verify
    - verify ../shared/secrets
    - destroy
verifier:
  additional_files_or_dirs: []
