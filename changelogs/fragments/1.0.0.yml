---
release_summary: |
  The first release. It builds and operates highly available Kubernetes clusters from plain binaries and systemd units.
  It works with ansible-core 2.18 to 2.22, and needs no ``ansible.cfg``. If you are new, read only the major changes.

  **If a development version has built your cluster, its private keys may be in your logs.** Update with these steps:

  1. Make a backup, and read the breaking changes. Label the namespaces of privileged pods first, or these pods cannot be created again.
  2. Install PyNaCl on each control node, and run ``site`` without ``--limit``.
  3. Delete the journals of all hosts, and their copies on log servers. Then run ``rotate_ca`` and ``rotate_keys``.
  4. Run ``backup`` and ``drill``, and install the backup timer again, because the old one may save no keys.

  The commands are in docs/update.md#from-a-version-before-100.
major_changes:
  - Build - ``site`` builds a cluster with containerd, CRI-O or Docker, and with flannel or your own CNI. Dual stack and a virtual API address are optional.
  - Network - a new cluster uses nftables and enforces NetworkPolicies if its kernels support that. A mirror needs the package ``kube_network_policies``.
  - Applications - local volumes, LoadBalancer addresses, Gateway API and Ingress are built in. The inventory can name your own add-ons and Helm charts.
  - Hosts - playbooks add, reboot, remove, expel and reset hosts, and replace dead etcd members.
  - Automatic updates - needrestart restarts no component. ``status`` names those with replaced libraries, and ``reboot`` reboots their hosts.
  - Schemas - flags, feature gates and the configuration of kubelet, kube-proxy and the scheduler are checked against upstream's schemas.
  - Upgrades - a cluster keeps its versions until you run ``upgrade``. ``pin`` adds the checksums of a new version.
  - Upgrades - before a host changes, ``upgrade`` reports the settings, APIs, Helm releases, clients and pods that would break or block it.
    ``upgrade_accept`` accepts a finding. See docs/upgrade-preview.md.
  - Upgrades - with ``upgrade_trial``, the control plane runs the next minor version on trial, and can be rolled back. See docs/upgrade-trial.md.
  - Upgrades - with ``upgrade_canary``, the first worker has to pass the smoke test before the others change. See docs/upgrade-canary.md.
  - Certificates - playbooks renew certificates, and rotate CAs and keys. ``rotate_passphrases`` and ``rotate_all`` lock out whoever had ``pki``.
  - Backups - ``backup`` saves etcd and the keys, also to a bucket. ``drill`` tests a backup, and ``restore`` restores it. New clusters save daily snapshots.
  - Recovery - without a quorum, ``restore`` with ``restore_from=members`` rebuilds etcd from the member with the newest data, and ``backup`` saves that data.
  - Recovery - ``restore`` also brings back a cluster whose hosts all have new addresses. See docs/move.md.
  - Recovery - ``restore_objects`` brings a namespace or an object back while the cluster runs.
  - Health - ``status`` says what is broken and which hardening is off. ``smoke_test`` tests with pods, and ``diagnose`` writes an archive for a bug report.
  - Monitoring - Prometheus metrics, alerts and log shipping are optional.
  - Teams - a lock keeps runs apart, and ``history`` says who changed what. A run refuses an inventory or keys that are older than the cluster.
  - Pipelines - a preview writes its plan as JSON and Markdown, and can fail on drift. A run can require an approved plan, and ends with a summary.
  - Clouds - the workers of a pool join by themselves. A cloud controller manager can manage the nodes, and etcd can get new machines automatically.
  - Large clusters - settings follow the number of nodes, Events can have their own etcd, and a few broken workers do not stop a run.
  - Air gap - ``bundle`` writes one archive for an installation without Internet access.
  - kubeadm - ``adopt`` takes over a running cluster in place, and ``adopt_rollback`` undoes that.
  - Components return by themselves after a late network or disk, and come before pods. New clusters reserve memory and CPU. See docs/resources.md.
  - One command rebuilds a damaged container runtime and keeps its volumes. Nodes get crictl. See docs/runtime.md.
breaking_changes:
  - Adoption - ``site`` and ``upgrade`` refuse hosts that share a provider ID. See docs/update.md#a-cluster-that-an-earlier-version-has-adopted.
  - >-
    site - it keeps the versions that the cluster runs, also if you remove a version from the inventory or the collection has newer defaults.
    ``upgrade`` installs these defaults,
    or with ``upgrade_only`` some of them. Put the new record ``cluster_versions.txt`` into version control.
  - status - it also fails if applications cannot run, such as with a node under pressure, a webhook that does not answer, or all workers cordoned.
  - site, upgrade - they refuse a drop-in that sets ``ExecStart`` of a component. Set its flags in the inventory, and remove it.
  - >-
    masters - every namespace but ``kube-system`` enforces the Pod Security level ``baseline``, unless its labels say otherwise. Running pods stay, but
    may be refused when they are created again. Label the namespaces of node agents first, or set ``masters_pod_security_level=privileged``.
  - masters - the admission plugins ``DenyServiceExternalIPs`` and ``EventRateLimit`` are enabled. New Services with ``externalIPs`` are refused.
  - >-
    masters - API servers run with ``--authorization-config``. If you set ``authorization-mode`` in ``masters_api_server_flags``,
    set ``authorization-config`` to null there.
  - masters - run ``site`` once before you change ``masters_encrypted_resources``, so that all API servers can read encrypted values of all resources.
  - etcd - the peer port accepts only members. Run ``site`` once without ``--limit``, so that all members get their new certificate before one restarts.
  - >-
    addons - manifests in text and templates are read as kubectl reads them. ``22:30`` stays text, ``y`` and ``n`` are true and false, and a block at the end
    keeps its line end. Look at ``site --check --diff`` first.
  - >-
    addons - turning off metrics-server or Headlamp deletes its objects. One that was turned off earlier is only reported. ``addons_files``, ``addons_objects``
    and ``addons_text`` are applied after the add-ons.
  - smoke_test - it fails if the master that runs it has no route to the Service network.
  - remove, reset - they ask before they abandon the local volumes of a host. Unattended runs need ``remove_abandon_volumes`` or ``reset_abandon_volumes``.
  - pki - ``pki_passphrase`` needs at least 16 characters.
  - >-
    artifacts - a download needs a checksum in the collection or in your checksum file, unless ``artifacts_accept_unpinned`` names its package.
    The first run takes those of the default flannel from GitHub.
  - pki - a ``pki`` directory of another cluster, or from before a rotation, is refused. To lift the ban of an expelled host, set its end date to now.
  - >-
    all playbooks - a run refuses inventory files that Ansible has read only in part or not at all, settings of other installers, and flags that contradict
    those of the collection. Hosts that come from no inventory file need an absolute ``pki_directory``.
  - rotate_ca - ``rotate_accept_clients`` is called ``rotate_ignore_outdated_clients``.
  - container_runtime - the runtime also looks for plugins in ``/opt/cni/bin``. The next ``site`` restarts it on one node after the other. Pods keep running.
  - all playbooks - a run restarts etcd or an API server only if it reaches a majority of the masters and members, also with ``--limit``.
  - >-
    all playbooks - a run refuses an inventory that lacks masters or members of etcd. Take hosts out of the cluster with ``remove``. If no master runs any more,
    confirm that with ``cluster_lost_hosts``.
  - restore - a ``pki`` that is older than the cluster or the snapshot needs ``restore_older_keys=true``. An older snapshot needs no older ``pki``.
  - >-
    backup - it fails if it has a passphrase but cannot save the keys of the snapshot. Run it once from the directory with the current ``pki``, and install its
    timer again: the former one may save no keys.
  - rotate_ca, rotate_keys - they end with a backup if the archive has a passphrase, and fail if that backup fails.
  - pools - a pool that was deleted needs a higher ``token_version`` to come back. The next ``site`` restarts the approver and updates the nodes of pools.
  - >-
    pools - a variable or template of a pool that reads a part of ``host_observation`` that no machine has yet fails, also with ``default``. Give it a fixed
    value in the ``settings`` of the pool.
  - pools - ``node_firewall_networks`` also applies to their machines. Set it to ``[]`` in the ``settings`` of a pool to keep your own rules.
  - site, upgrade - a preview writes no plan if a run would change more than it shows. A run that goes beyond ``cluster_plan_approved`` fails at its end.
  - all playbooks - ``--diff`` prints each difference once, and the files of new hosts only with ``-v``.
  - >-
    all playbooks - an empty value disables no check. A run refuses it for ``cluster_plan_approved``, ``artifacts_lock_file``, passphrases, ``--limit``, flags
    of the collection and others. Write ``none`` or ``null`` as the error says, or leave the variable out.
  - backup storage - it needs rclone 1.57. A misspelt option in ``cluster_remote_settings``, or a password in ``cluster_remote``, is refused.
  - >-
    monitoring - a new client certificate lasts as long as the CA, unless you set ``monitoring_certificate_days``. To replace an older one now, delete
    ``monitoring/monitoring.kubeconfig``. The targets and the metrics proxy follow moved ports of etcd, kubelet and kube-proxy, so check your firewall.
  - addons, manifests - a CustomResourceDefinition loses a version or a field only if ``addons_remove``, or the module's ``reducible``, names it.
  - addons - the directory ``crds`` of a chart is upgraded with its release, unless the entry has ``skip_crds``.
  - addons - an entry whose pods Pod Security refuses fails at once, also without ``wait``. Set its ``pod_security``.
  - addons - a finished Job with ``ttlSecondsAfterFinished`` is not created again until it changes.
  - roles - only ``cluster`` runs alone. The others fail and name the playbook to run.
  - all playbooks - a file or directory that is renamed as a backup is called ``PATH.backup-TIME`` instead of ``PATH.aside-TIME``.
  - all playbooks - ``artifacts_accept_unpinned=true``, which accepted nothing, and a pool whose node names would be too long are refused.
  - >-
    containerd - it imports ``/etc/containerd/conf.d`` from the next change of its configuration. That run stops at a file there that has had no effect so
    far. Move such files away before it.
deprecated_features:
  - light_forks, light_start - the callback, its option ``send_bytecode`` and the vars plugin do nothing. Remove them from ``ansible.cfg``.
  - rollout, group_host - these modules will be removed in version 2.0.0. Run ``site``, ``upgrade`` or ``reboot``, and use ``ansible.builtin.add_host``.
  - variables, modules, options and filters that were renamed work under their old names until version 2.0.0. ``docs/reference/deprecated.md`` lists them.
security_fixes:
  - >-
    all modules - development versions wrote private keys into the journals of the hosts. Delete the journals, also where you send logs to. Then run
    ``rotate_ca`` and ``rotate_keys``.
  - addons - MetalLB 0.16.2 has security fixes. A cluster with 0.16.1 gets it with ``upgrade``.
