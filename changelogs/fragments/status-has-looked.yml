---
breaking_changes:
  - >-
    status - it reports ``BROKEN`` and ends with 2 if it cannot ask the API or etcd, or if a request to the API fails.
    Give the checkout of your monitoring the current ``pki`` and its passphrase. With ``--limit``, it needs SSH to a master and an etcd member too.
  - >-
    status - an application without a ready pod is a warning. To get ``HEALTHY`` again, repair it, scale it to zero, or delete it.
  - >-
    status - in ``status.json``, a category or a host that was not wholly checked is ``unknown``, as with ``--limit``.
    If your script compares their states with ``healthy``, let it read ``findings`` or the ``state`` of the cluster instead.
  - >-
    smoke_test - it fails if no node of ``--limit`` gets pods. For a cordoned node, add ``-e smoke_test_cordoned=true``.
