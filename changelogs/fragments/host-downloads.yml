---
minor_changes:
  - workers - before the first drain, nodes pull the images of ``pause`` and CoreDNS that they lack.
breaking_changes:
  - >-
    artifacts - hosts download the binaries from upstream or your mirror themselves, because ``artifacts_delivery`` is now ``pull`` by default.
    The control node sends the files that a host does not get. If your hosts must not try, set ``artifacts_delivery`` to ``push``.
    Hosts learn the URLs of ``artifacts_mirror`` and ``artifacts_extra``. If the path of one has a token, encrypt the value with ``ansible-vault``.
  - >-
    artifacts - a URL with a login, a query or a vaulted text stays on the control node, also with ``artifacts_delivery`` set to ``pull``.
    To let hosts download from a mirror with a login, put the login into the ``.netrc`` of root on each host, and remove it from the URL.
