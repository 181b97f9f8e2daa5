---
minor_changes:
  - >-
    rotate_ca - with ``-e rotate_lost=pki`` or ``-e rotate_lost=passphrase``, it rebuilds a lost ``pki`` from the masters, and replaces the CAs.
    Secrets and workloads stay. ``site`` names the command.
  - >-
    site - masters keep a copy of ``pki/scale.json`` in the cluster records.
breaking_changes:
  - >-
    rotate_ca, rotate_all - a root CA of your own whose key is missing is no longer replaced with a self-signed one.
    Put its key back, or add ``-e rotate_to_self_signed=true``.
