---
minor_changes:
  - >-
    Commands - ``examples/cluster`` is a cluster directory with ``ansible.cfg`` and ``site.yml``. In a copy of it, commands need no ``-i``.
    For an existing cluster, copy these two files beside your ``inventory``.
  - Commands - a playbook that lacks its variable prints its usage, and a confirmation prints the whole command that goes on.
  - Previews - they say when the API will be down, as with one master.
  - Access - the name of a user may have a ``+``.
  - Status - a finding names ``site`` if that repairs it. Other commands reach a host with ``ansible`` in place of ``ssh``.
breaking_changes:
  - >-
    Output - the callback ``quiet`` prints only the progress and the answer of a run, and each error once.
    If a program reads ``PLAY RECAP`` or the lines of tasks from it, add ``-v``, or set ``ANSIBLE_STDOUT_CALLBACK=default``.
  - Examples - ``inventories/stacked`` has moved to ``examples/cluster/inventory``.
bugfixes:
  - Joins - a stopped ``pod-firewall`` is no longer blamed on security groups.
  - Modules - the examples of ``cluster_info``, ``manifests``, ``node`` and ``nodes_info`` lacked ``pki_directory``.
