---
breaking_changes:
  - >-
    Certificates - those of hosts last as long as their CA, so a cluster no longer stops after a year without a run. The next ``site``
    replaces them, and restarts nothing. To keep a year, set ``pki_certificate_days`` to 365 before that run.
    External signers and the kubeconfigs of people keep their lifetimes.
  - >-
    Certificates - a shorter one is renewed after half of its lifetime, and ``status`` warns in its last quarter.
    Set ``pki_renew_before_days`` to 60 for the former time.
  - >-
    Masters - ``loopback-certificate.timer`` restarts an API server that has run for two years, one master at a time, because
    its loopback certificate expires after three. The next ``site`` installs it. To choose the time yourself, restart or upgrade earlier.
minor_changes:
  - Monitoring - the alert ``CertificateAuthorityExpires`` fires in the last 90 days of a CA. Run ``monitoring`` to get it.
