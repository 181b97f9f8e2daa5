---
# Certificates, CAs and keys are replaced while clients use the cluster. Then two control nodes compete for its lock.
scenario:
  name: rotate
  test_sequence:
    - create
    - converge
    - verify
    - verify rotation
    - verify repairs
    - verify last
    - verify ../shared/secrets
    - destroy
verifier:
  additional_files_or_dirs:
    - ../../shared/tests/test_certificates.py
  options:
    # Within a file, each test needs the cluster that the one before it has left.
    exitfirst: true
