---
security_fixes:
  - >-
    Early commits wrote private keys into the journals of the hosts. If a version before 1.0.0 has built or adopted your cluster,
    follow docs/security.md#delete-keys-from-the-journals after the update.
breaking_changes:
  - >-
    To update a cluster of an early commit, first find the pods that Pod Security would refuse, as docs/security.md#pod-security shows.
    Run the first ``site`` without ``--limit``, because the peer port of etcd accepts only members with the new certificates.
    Then run ``backup`` and ``drill``, install the timers again, and commit ``cluster_versions.txt``.
  - |
    Before that first ``site``, read its preview, and check this table.

    .. list-table::
       :header-rows: 1

       * - If you have
         - Then
       * - a version in the inventory, or a change of ``masters_encrypted_resources``
         - change it only after the first run
       * - ``authorization-mode`` in ``masters_api_server_flags``
         - remove it, or set ``authorization-config`` to null there
       * - a ``pki_passphrase`` of less than 16 characters
         - change it
       * - a drop-in that sets ``ExecStart`` of a component
         - set its flags in the inventory, and move the file away
       * - ``light_forks`` or ``light_start`` in ``ansible.cfg``
         - remove them
       * - two clusters in one directory
         - give each its own directory, and rotate the CAs and keys of one
       * - a mirror that redirects to another host
         - give that host its own entry in ``.netrc``
       * - backup storage
         - install rclone 1.57 or later. Move a password from ``cluster_remote`` to ``cluster_remote_settings``
       * - manifests in text or templates, such as ``addons_text``
         - read the diff. They are read as kubectl reads them, so an object may change and restart its pods
       * - objects in ``addons_files`` that an add-on needs to start
         - change them in a run of their own, because they come after the add-ons
       * - charts with a directory ``crds``
         - set ``skip_crds``, unless the run should upgrade them
       * - a pool, and ``node_firewall_networks``
         - to keep your own rules on its machines, set the variable to ``[]`` in its ``settings``
       * - an expression or template that uses ``default`` or ``is defined`` on a variable that you do not set
         - read the diff, because it now gives what Ansible gives. To keep a value, write it out. A run refuses another data directory of etcd
       * - a pool whose settings or templates read ``host_observation``
         - give them a fixed value in its ``settings``, if a machine lacks that part
       * - an adopted cluster with ``etcd``, ``containerd`` or ``coredns`` in ``cluster_versions``
         - delete these lines. The cluster keeps the versions until ``upgrade`` raises them
       * - an adopted cluster with ``provider-id``, ``providerID``, or the address of a host in ``etcd_flags``
         - move the value to the ``host_vars`` of that host. If a node has joined with a wrong ID, remove it and add it again
       * - an adopted cluster with settings of a file in containerd's ``conf.d``
         - delete them from ``container_runtime_config``
       * - ``addons_headlamp``, and a metrics-server of your own
         - set ``addons_metrics_server: false``, because Headlamp now turns ours on
  - >-
    That first ``site`` restarts the container runtime on one node at a time, and updates the nodes of pools.
    It turns on the hardening defaults, so new Services with ``externalIPs`` are refused. It runs each Job with a TTL once more.
    It restarts API servers whose ``service-account-issuer`` is a list, and these then sign with its first item.
    If it restarts kubelet because of ``enforceNodeAllocatable``, reboot the host, because the former limits of the system services stay until then.
    Older pool machines that fail their checks only warn, and join anyway.
  - |
    After that first ``site``, check this table.

    .. list-table::
       :header-rows: 1

       * - If you have
         - Then
       * - ``addons_load_balancer_addresses``
         - run ``upgrade``, because MetalLB 0.16.1 lacks security fixes
       * - flannel 0.28.4 with ``flannel_store: etcd``
         - run ``upgrade``, because it misses new nodes after a compaction
       * - a copy of production
         - replace it, because it lacks the admission policies that keep its pods away from production
       * - nodes with Ubuntu 26.04
         - reboot them, to load the new AppArmor rules
       * - needrestart
         - run ``reboot`` when ``status`` asks for it, because needrestart no longer restarts components
       * - members that upload, and alerts
         - run ``monitoring``, and give Prometheus the new rules. With the earlier ones, an upload hides a missing backup
       * - kube-prometheus-stack
         - take the current values and ``monitoring_label_scheme``
       * - other metrics ports for etcd, kubelet or kube-proxy
         - check your firewall, because the targets of Prometheus now follow these ports
       * - a client certificate of Prometheus
         - it lasts as long as the CA from its next renewal on, unless you set ``monitoring_certificate_days``. To renew it now, delete
           ``monitoring/monitoring.kubeconfig`` and run ``monitoring``
       * - files in ``/etc/containerd/conf.d``
         - containerd imports them from the next change of its ``config.toml``. That run stops at a file that had no effect so far, so move it away for
           that run. A pool machine may already be drained by then
       * - objects of a metrics-server or Headlamp that you had turned off
         - runs only warn about them, until you name the add-on in ``addons_remove``
  - |
    Scripts for early commits may depend on behaviour that has changed. Of the roles, only ``cluster`` runs alone.

    .. list-table::
       :header-rows: 1

       * - Playbook
         - Today
       * - ``site``
         - keeps the running versions, also if you remove one from the inventory. It deletes an add-on that you turn off
       * - ``site``, ``upgrade``
         - fail if they go beyond ``cluster_plan_approved``, or if Pod Security refuses the pods of an add-on. A CRD loses a stored version or a field
           only with ``addons_remove``
       * - all that write secrets
         - make Git ignore them, unless it already tracks ``pki``. To commit ``pki`` for the first time, use ``git add --force``
       * - ``upgrade``
         - is refused if no host would get a package of ``upgrade_only``
       * - ``status``
         - also fails if applications cannot run, as with a node under pressure or a webhook that does not answer
       * - ``smoke_test``
         - fails if its master has no route to the Service network
       * - ``backup``, ``rotate_ca``, ``rotate_keys``
         - fail if they have a passphrase, but cannot save the keys
       * - ``remove``, ``reset``
         - need ``remove_abandon_volumes`` or ``reset_abandon_volumes`` for hosts with local volumes
       * - ``remove``
         - drains each node with its ``workers_drain_*`` variables, unless you set ``remove_drain_*``
       * - ``site``, ``upgrade``
         - drain the nodes of pools with their own variables, not with those of a master
       * - ``restore``
         - needs ``restore_older_keys=true`` for an outdated ``pki``
       * - all
         - refuse an outdated checkout, and restart etcd or an API server only with the lock on a majority
       * - all
         - name copies ``PATH.backup-TIME``, not ``PATH.aside-TIME``. ``--diff`` shows the files of new hosts only with ``-v``
       * - ``site`` with pools
         - brings a deleted pool back only with a higher ``token_version``
