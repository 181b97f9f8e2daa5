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
  - >-
    remove - a node that it cannot reset is banned in ``expelled_hosts.txt``, and a new host can have its name. Commit that file, and update the
    collection on all control nodes. With your own ``authorization-config`` flag, copy the ban as for a compromised host.
  - >-
    remove - a Ready worker is drained even if SSH does not reach it, and such a master is refused. Switch a host off, and wait until
    it is NotReady, to remove it without a drain.
  - >-
    Bans - they last until the CA expires. In a line that you add to ``expelled_hosts.txt`` yourself, choose an end after that date.
minor_changes:
  - Monitoring - the alert ``CertificateAuthorityExpires`` fires in the last 90 days of a CA. Run ``monitoring`` to get it.
