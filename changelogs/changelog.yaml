---
ancestor: null
releases:
  1.0.0:
    changes:
      breaking_changes:
        - '**Read this first.** This guide is for a cluster that an earlier commit
          has built or adopted. Those commits had the number 1.0.0 too.

          You can tell them by their ``CHANGELOG.md``, which has no heading for 1.0.0
          with a date. If you are unsure, do the checks below.


          Follow the steps in order, and skip each item whose condition you do not
          meet. To find a variable, search your inventory with ``grep -r``.

          The guide leaves out what a run refuses or warns about with a message that
          says what to do.

          '
        - "**Step 1. Prepare the cluster.** Make a backup with the commit that you\
          \ use now. Then check these items, because no preview finds them all.\n\n\
          - **Privileged pods.** Namespaces now enforce the Pod Security level ``baseline``.\
          \ Pods that violate it keep running, but cannot be created again.\n  ``kubectl\
          \ label --dry-run=server --overwrite namespace --all pod-security.kubernetes.io/enforce=baseline``\
          \ warns about each of them.\n  Label their namespaces, see docs/security.md#pod-security.\n\
          - **Services with external IPs.** New Services with ``externalIPs`` are\
          \ refused. If ``kubectl get services -A -o yaml`` shows this field,\n  choose\
          \ another type of Service before you create them again.\n- **Pods that route\
          \ for others,** such as a VPN gateway without NAT. With flannel, add their\
          \ namespaces to ``flannel_exempt_namespaces``.\n  A run counts packets for\
          \ 15 s, and names each pod that would lose traffic. It misses a pod that\
          \ is idle meanwhile.\n- **NAT between nodes, or your own VXLAN.** If packets\
          \ of one node reach another with a different source address, add those networks\n\
          \  to ``flannel_peer_networks``. Do the same if ``ip -d link show type vxlan``\
          \ on a node lists a device of your own with flannel's port.\n- **More than\
          \ 200 nodes** in ``kubectl get nodes``. Events get a separate etcd, so open\
          \ the TCP ports 2382 and 2383 like 2379 and 2380.\n  To keep one etcd, set\
          \ ``cluster_events_store: shared``.\n- **Stacked etcd.** API servers now\
          \ prefer the member on their own host, through the loopback ports 7379 and\
          \ 7382.\n  If ``ss -ltnp`` on a master shows another program on one of them,\
          \ move it, or set ``cluster_etcd_preference: none``.\n- **Your own drop-ins,**\
          \ which ``systemctl cat UNIT`` shows. Their commands now run in the strict\
          \ sandbox. Put a ``+`` before each command\n  that needs all rights, or\
          \ set ``cluster_unit_sandbox: basic``.\n- **Pools whose pods get roles or\
          \ disks from the cloud's metadata service.** These pods now reach only DNS\
          \ there.\n  To keep their access, add ``node_metadata_addresses: []`` to\
          \ the ``settings`` of the pool in ``cluster_pools``.\n- **Pools and** ``node_firewall_networks``.\
          \ This variable now also applies to the machines of pools.\n  To keep your\
          \ own rules there, set it to ``[]`` in the ``settings`` of the pool.\n-\
          \ **Pools whose settings or templates read** ``host_observation``. If a\
          \ machine lacks the part that they read, use a fixed value in the ``settings``.\n\
          - **Pools and files in** ``/etc/containerd/conf.d``. containerd imports\
          \ them from the next change of its ``config.toml`` on.\n  That run stops\
          \ at a file that has had no effect so far, and a pool machine may already\
          \ be drained by then. Move such files away for that run.\n"
        - "**Step 2. Prepare the control nodes and the inventory.** Do not change\
          \ a version or ``masters_encrypted_resources`` until step 4 is done.\n\n\
          - If ``ansible.cfg`` names ``light_forks`` or ``light_start``, remove them.\
          \ Replace the callback ``still_running`` with ``progress``.\n- If the inventory\
          \ sets ``upgrade_minor``, delete it. Only ``upgrade`` changes versions now.\n\
          - If the inventories of two clusters share one ``pki`` directory, each cluster\
          \ accepts the credentials of both.\n  Give each its own directory, and rotate\
          \ the CAs and keys of one in step 5.\n- If a passphrase has fewer than 16\
          \ characters, runs refuse it. Replace it before the first preview.\n  See\
          \ docs/certificates.md#change-the-passphrases.\n- If you have a passphrase,\
          \ but ``pki`` is neither in Git nor in ``cluster_remote``, masters and etcd\
          \ nodes now keep an encrypted copy of it.\n  If somebody could guess the\
          \ passphrase, change it, or set ``pki_copy_on_masters: false``.\n- If ``cluster_remote``\
          \ is on an SFTP server and you have not set ``known_hosts_file``, add the\
          \ server's host keys to ``~/.ssh/known_hosts``.\n  Members that upload need\
          \ them in ``/root/.ssh/known_hosts``. ``ssh-keygen -F SERVER`` shows whether\
          \ they are there.\n- If ``env`` lists variables ``RCLONE_CRYPT_*``, rclone\
          \ no longer gets them. Set ``RCLONE_CONFIG_NAME_*`` for your remote ``NAME``\
          \ instead.\n- If your hosts must not try to download, set ``artifacts_delivery:\
          \ push``. By default they now fetch the binaries themselves.\n- If the path\
          \ of a URL in ``artifacts_mirror`` or ``artifacts_extra`` has a token, encrypt\
          \ the value with ``ansible-vault``. Otherwise hosts learn it.\n- If such\
          \ a URL has a login and hosts have to download from it, move the login to\
          \ the ``.netrc`` of root on each host.\n  If ``curl -I`` shows that the\
          \ mirror redirects to another host, give that host its own entry in ``.netrc``.\n\
          - If ``artifacts_source`` is a mirror or a directory, add the package ``kube_network_policies``,\
          \ or set ``cluster_network_policy: none``.\n  A cluster with flannel begins\
          \ to enforce NetworkPolicies if it has capable kernels, CoreDNS on port\
          \ 53, no pools and no policies yet.\n- If you set ``addons_headlamp`` and\
          \ run a metrics-server of your own, set ``addons_metrics_server: false``.\
          \ Headlamp now turns ours on.\n- If ``helm show crds`` prints CRDs for a\
          \ chart of ``addons_extra``, runs now upgrade them. To prevent that, set\
          \ ``skip_crds`` in its entry.\n- If an add-on needs an object of ``addons_files``\
          \ to start, change that object in a run of its own. These files now come\
          \ after the add-ons.\n- If ``adopt_survey`` has written your ``group_vars``,\
          \ delete ``etcd``, ``containerd`` and ``coredns`` from ``cluster_versions``.\n\
          \  The cluster keeps these versions until ``upgrade`` raises them. Also\
          \ delete from ``container_runtime_config`` what a file in containerd's ``conf.d``\
          \ sets.\n"
        - "**Step 3. Decide which new defaults you want.** Each applies unless your\
          \ inventory sets its variable.\n\n- The certificates of hosts last as long\
          \ as their CA, and ``site`` replaces them without a restart. To keep one\
          \ year, set ``pki_certificate_days: 365``.\n  Such a certificate is now\
          \ renewed after half of its lifetime. For the former time, set ``pki_renew_before_days:\
          \ 60``.\n- Each etcd member saves a daily snapshot, and deletes its oldest\
          \ ones when its disk runs short. To turn that off, set ``etcd_snapshot_schedule:\
          \ none``.\n- With ten workers or more, one changes first, and the others\
          \ follow in waves of up to a fifth. So do the nodes of a pool.\n  The hooks\
          \ of a wave run at the same time. To change one worker at a time, set ``workers_batch:\
          \ 1``.\n  To get the waves, delete ``workers_batch``, ``upgrade_batch``\
          \ and ``pools_batch``.\n- A drain starts the new pod of a Deployment with\
          \ one replica before it evicts the old one. So does the module ``node``.\n\
          \  Give a Deployment that must never have two pods the strategy ``Recreate``,\
          \ or set ``workers_drain_surge: false``.\n- A patch upgrade drains a node\
          \ only if its container runtime changes, or if a restart of kubelet would\
          \ kill one of its pods.\n  The hooks ``before_drain`` and ``after_drain``\
          \ run only with a drain. To drain each node, set ``upgrade_drain: true``.\n\
          - ``site`` and the rotations also drain a node if a restart of kubelet would\
          \ kill one of its pods. To prevent that, set ``workers_drain: false``.\n\
          - ``loopback-certificate.timer`` restarts an API server that has run for\
          \ two years, one master at a time. Its loopback certificate expires after\
          \ three.\n  This has no variable. To choose the time yourself, restart or\
          \ upgrade earlier.\n"
        - "**Step 4. Install this version on all control nodes, and run** ``site``.\
          \ The commands are in docs/update.md.\nRun it without ``--limit``, because\
          \ the peer port of etcd accepts only members with the new certificates.\n\
          \nThe run may restart each component in the usual order, including the container\
          \ runtime, and it updates the nodes of pools.\nFirst read ``site --check\
          \ --diff``, correct what it refuses, and look for these changes:\n\n- **An\
          \ object of your manifests changes.** Text and templates, such as ``addons_text``,\
          \ are now read as kubectl reads them.\n  The change may restart pods, so\
          \ correct the manifest if you do not want it.\n- **A setting changes that\
          \ you have not touched.** ``default`` and ``is defined`` on a variable that\
          \ you do not set now give what Ansible gives.\n  To keep the former value,\
          \ write it out.\n- **A Job is created.** Each Job of your manifests with\
          \ ``ttlSecondsAfterFinished`` runs once more. Take it out if it must not.\n\
          - **The flag** ``service-account-issuer`` **changes.** If you have set a\
          \ list, API servers now sign with its first item. Old tokens stay valid.\n\
          - **kubelet restarts, and you have set** ``enforceNodeAllocatable``. Reboot\
          \ the host afterwards. The former limits of its system services stay until\
          \ then.\n"
        - "**Step 5. Replace the secrets that earlier commits have exposed.**\n\n\
          - **Keys in the journals.** The journals of the hosts may have private keys,\
          \ and those of masters the keys for tokens and Secrets.\n  Do this for every\
          \ cluster, because a log server or a reader may have what a journal has\
          \ dropped since.\n  Delete the journals, and rotate all CAs and keys, see\
          \ docs/security.md#delete-keys-from-the-journals.\n- **Values of Ansible\
          \ Vault.** Search your earlier plan files and logs for the values that your\
          \ inventory encrypts.\n  Delete the files that have one, and replace the\
          \ secrets that others could read there.\n- **The tokens of pools,** if you\
          \ set ``cluster_pools``. Pods could read them, unless you had blocked the\
          \ metadata service yourself.\n  Replace them, see docs/pools.md#replace-a-token.\
          \ That does not help in a pool with ``node_metadata_addresses: []``.\n-\
          \ **The certificates of removed nodes.** A node that you have removed earlier\
          \ is not banned, unless ``expelled_hosts.txt`` names it.\n  If you put off\
          \ the rotation of the CAs, add a line with ``removed`` for it, see docs/security.md#lift-or-add-a-ban.\n\
          - **The names in bans,** if ``masters_api_server_flags`` has your own ``authorization-config``.\n\
          \  Copy the authorizers ``expelled-hosts*`` into your file again.\n- **Secrets\
          \ in plain text,** if an earlier ``adopt_survey`` has written ``masters_encryption:\
          \ false`` into your inventory.\n  Delete that line and run ``adopt_finish``,\
          \ also if the adoption is finished. It ends with a backup, so it needs the\
          \ passphrase of the archive.\n"
        - "**Step 6. Renew the backups and the timers.** Run ``backup`` and ``drill``\
          \ from the directory with the current ``pki``.\n\n- If ``systemctl list-timers``\
          \ on a control node shows ``quorate-backup.timer`` or other timers of the\
          \ collection,\n  install them again with their playbooks, such as ``schedule_backup``.\n\
          \  The earlier ones wait only 30 minutes for another run, and may save no\
          \ keys.\n- If the backup storage has snapshots named ``TIME.db``, these\
          \ are not encrypted, and expire as before.\n  After this backup, ``latest``\
          \ never means one of them. To restore one, give its name and ``restore_sha256``.\n\
          - If your bucket has versioning but no lifecycle rule for noncurrent versions,\
          \ it keeps each deleted file.\n  Add the rule, see docs/backup.md#use-backup-storage.\n\
          - If ``snapshots`` or the backup storage has backups of a cluster that you\
          \ have rebuilt since, delete them yourself. They no longer expire.\n- If\
          \ ``git ls-files '*.txt'`` lists files beside the inventory other than ``artifacts.lock.txt``,\
          \ untrack them with ``git rm --cached``.\n  The masters keep these records,\
          \ and a run does not update a tracked copy. Give the changed ``pki/scale.json``\
          \ to control nodes that do not fetch ``pki``.\n"
        - "**Step 7. Run** ``status``, **and do what it says.** It asks for ``upgrade``\
          \ if that fixes a known vulnerability, and for ``reboot`` after library\
          \ updates.\nneedrestart no longer restarts the components. Before you run\
          \ ``upgrade``, also go through these items:\n\n- If you use a mirror, a\
          \ directory or a bundle, add the new default versions to it before ``upgrade``.\
          \ With a mirror, also run ``pin`` first.\n- If ``cluster_versions.txt``\
          \ has flannel 0.28.4 and you set ``flannel_store: etcd``, run ``upgrade``.\
          \ That version misses new nodes after a compaction.\n- If ``kubectl get\
          \ nodes -o wide`` shows Ubuntu 26.04, reboot these nodes to load the new\
          \ AppArmor rules.\n- If the cluster directory has ``monitoring``, run that\
          \ playbook, and give Prometheus the new files.\n  With the earlier rules,\
          \ an upload hides a missing backup.\n  The targets now follow the metrics\
          \ ports that you have set for etcd, kubelet or kube-proxy, so open those\
          \ in your firewall.\n- That directory also has the client certificate of\
          \ Prometheus. From its next renewal on it lasts as long as the CA, unless\
          \ you set\n  ``monitoring_certificate_days``. To renew it now, delete ``monitoring/monitoring.kubeconfig``\
          \ and run ``monitoring``.\n- If ``addons_extra`` has kube-prometheus-stack,\
          \ take the current values and ``monitoring_label_scheme``.\n  See docs/monitoring.md#use-kube-prometheus-stack.\n\
          - If you have a copy of production, it stays as it is. Replace it if ``kubectl\
          \ get validatingadmissionpolicies`` lists no ``quorate-copy-*``,\n  or if\
          \ you want it isolated and its nodes lack the unit ``pod-isolation``.\n\
          \  See docs/clusters.md#make-a-copy-of-production.\n- If ``kubectl get nodes\
          \ -o yaml`` shows the same ``providerID`` for two nodes of an adopted cluster,\
          \ remove the wrong node and add it again.\n- If you have pools, and ``pool_checks``\
          \ is not true in ``pki/scale.json``, a new machine that fails its checks\
          \ joins anyway.\n  Look for ``Warning about this machine`` in ``journalctl\
          \ --unit=pool-agent`` there.\n- If you have given out kubeconfigs, keep\
          \ your own list of them. ``history`` shows only those that this version\
          \ has written.\n"
        - "**Step 8. Check your scripts, pipelines and hooks.** Search them for the\
          \ first words of each item.\n\n- ``PLAY RECAP``, or the lines of tasks:\
          \ the callback ``quiet`` prints only the progress and the answer.\n  Add\
          \ ``-v``, or set ``ANSIBLE_STDOUT_CALLBACK=default``. ``--diff`` shows the\
          \ files of new hosts only with ``-v``.\n- ``status``: it ends with 2 if\
          \ it cannot ask the API or etcd, or if applications cannot run, as with\
          \ a node under pressure or a dead webhook.\n  Its checkout needs the current\
          \ ``pki`` and its passphrase. With ``--limit``, it needs SSH to a master\
          \ and an etcd member too.\n- ``HEALTHY``: an application without a ready\
          \ pod is now a warning, and so is a vulnerability that ``upgrade`` would\
          \ fix.\n- ``status.json``: a category or a host that was not wholly checked\
          \ is ``unknown``, as with ``--limit``.\n  Read ``findings`` or the ``state``\
          \ of the cluster, and do not compare each part with ``healthy``.\n- ``status.json``,\
          \ ``plan.json``, or the messages of results: each value of an encrypted\
          \ file of variables or hosts is hidden.\n  Move a harmless value that a\
          \ script reads, such as an address, to a file that is not encrypted.\n \
          \ With a vault password, old values of eight characters or more are hidden\
          \ too. Read them in the history of your inventory.\n- ``cluster_plan_approved``:\
          \ a run fails if it goes beyond the plan, so make earlier plans again.\n\
          - ``site`` after a change of a version: run ``upgrade`` instead. ``site``\
          \ keeps the running versions, also one that you delete from the inventory.\n\
          - ``site`` after you turn an add-on off: the run now deletes the add-on.\n\
          - ``site``, ``upgrade`` or ``remove`` with new nodes, labels or taints:\
          \ nodes join, get labels and lose taints before the first drain.\n  If evicted\
          \ pods must not land on such a node, make that change in a later run.\n\
          - ``upgrade``, ``reboot``, or another playbook that drains: it fails if\
          \ an application has fewer ready pods afterwards.\n  It also stops before\
          \ the last ready pod of an application whose replacement does not become\
          \ ready.\n  If standby pods are never ready, add ``NAMESPACE/NAME`` to ``cluster_accept_downtime``.\
          \ ``*/*`` gives the former exit code, and protects no pod.\n- ``workers_drain_*``:\
          \ ``remove`` now uses these variables of each node, unless you set ``remove_drain_*``.\n\
          \  The nodes of pools use their own, and no longer those of a master. With\
          \ ``workers_drain_last_replica``, ``stop`` also protects a single replica.\n\
          - ``remove``: it drains a Ready worker even if SSH does not reach it. To\
          \ remove a host without a drain, switch it off, and wait until it is NotReady.\n\
          \  If the drain of a master fails and the master is to stay, run ``site``,\
          \ because the other hosts have stopped using it.\n- ``remove``, or ``reset``\
          \ with ``--limit``: they ban the nodes, so ``reset`` also needs the masters\
          \ that stay, and the run lock.\n  Before a machine of a pool takes such\
          \ a name, lift the ban. See docs/security.md#a-host-leaves.\n- ``restore``:\
          \ unless a surviving master has the current bans, it revokes all earlier\
          \ kubeconfigs and the certificate of Prometheus.\n  Write new ones, or add\
          \ ``-e restore_keep_kubeconfigs=true``. A build with ``cluster_start_empty``\
          \ and the old CAs revokes them too.\n- ``restore_snapshot``: ``latest``\
          \ stops the run if a member has a newer snapshot. In a script, name the\
          \ backup, as in ``snapshots/20261121T120000Z.db``.\n- ``rclone``, or another\
          \ client that reads the backup storage: new snapshots are encrypted, and\
          \ named ``TIME.db.TAG.bin``.\n  See docs/backup.md#decrypt-a-snapshot-without-this-collection.\n\
          - ``kubeconfig``: it waits for the run lock, so do not call it from a hook.\
          \ Another ``pki_user_role`` replaces the former role of the user.\n- ``git\
          \ add``: leave out the ``.txt`` files other than ``artifacts.lock.txt``.\
          \ Git ignores them, and also ``pki`` until you add it once with ``--force``.\n\
          - ``.txt``: a preview no longer updates these records. Run ``status`` before\
          \ you read or edit one, or copy it for ``bundle``.\n  A line that you add\
          \ to ``expelled_hosts.txt`` needs an end date after the CA expires.\n- ``/opt/quorate``:\
          \ a run deletes all but one of the former versions there, unless a process\
          \ or a unit uses them. Use the links in ``/usr/local/bin``.\n- ``.aside-``:\
          \ copies are now named ``PATH.backup-TIME``.\n- ``inventories/stacked``:\
          \ this example has moved to ``examples/cluster/inventory``.\n"
        - "**Step 9. Replace the removed names in your own playbooks.** Search them\
          \ for the names in this table.\nOf the roles, only ``cluster`` runs alone.\
          \ In place of another role or an internal module, use a playbook with ``import_playbook``.\n\
          \n.. list-table::\n   :header-rows: 1\n\n   * - Former name\n     - Use\
          \ instead\n   * - option ``refusals``\n     - a task with ``ansible.builtin.assert``\n\
          \   * - option ``hand_over`` of ``etcd_quorum``\n     - ``transfer_leadership``\n\
          \   * - results ``handed_over_to`` and ``sum`` of ``etcd_quorum``\n    \
          \ - ``new_leader`` and ``counts``\n   * - result ``held`` of ``cluster_info``\n\
          \     - ``blocked_pods``\n   * - result ``stayed`` of ``node``\n     - ``daemonset_pods``\n\
          \   * - module ``group_host``\n     - ``ansible.builtin.add_host``\n   *\
          \ - module ``local_aside``\n     - no public module. The playbooks make\
          \ their own copies\n   * - module ``rollout``, filters ``batch_size`` and\
          \ ``upgrade_steps``\n     - the playbooks ``site``, ``upgrade`` and ``reboot``,\
          \ which print the order of their restarts\n   * - filters ``etcd_founding``,\
          \ ``flannel_changes``, ``host_problems``, ``setting_changes`` and ``upgrade_findings``\n\
          \     - the playbook ``site`` with ``--check``\n   * - filter ``etcd_removal_problem``\n\
          \     - the option ``also_leaving`` of ``etcd_quorum``\n   * - filters ``etcd_replacements``\
          \ and ``removal_plan``\n     - the playbooks ``heal`` and ``remove``\n \
          \  * - option ``join_groups``, and the groups that modules added, such as\
          \ ``host_lacks_artifacts``\n     - ``ansible.builtin.group_by``\n   * -\
          \ ``reachable_master(groups)``\n     - the same filter with a list of the\
          \ reachable masters\n   * - ``docs/examples/download.yml``\n     - the playbook\
          \ ``bundle``\n"
      major_changes:
        - Air gap - ``bundle`` writes one archive for an installation without Internet
          access.
        - Applications - local volumes, LoadBalancer addresses, Gateway API and Ingress
          are built in. The inventory can name your own add-ons and Helm charts.
        - Backups - ``backup`` saves etcd and the keys, also to a bucket, and ``drill``
          tests them.
        - Build - ``site`` builds a cluster with containerd, CRI-O or Docker, and
          with flannel or your own CNI. Dual stack and a virtual API address are optional.
        - Certificates - playbooks renew certificates, rotate CAs and keys, and lock
          out a former administrator.
        - Company CAs - a rotation keeps an intermediate CA below its root, and Vault
          can hold the CA keys.
        - Drains - they keep the last ready replica of an application until another
          is ready. Previews and summaries name the applications that are down.
        - Health - ``status`` says what is broken, ``smoke_test`` tests with pods,
          and ``diagnose`` writes a support archive. Metrics, alerts and logs are
          optional.
        - Hosts - playbooks add, reboot, remove, expel and reset hosts, take them
          out for maintenance, and replace dead etcd members.
        - Network - a run that adds hosts checks their ports and their pod network,
          and names what a firewall blocks.
        - Recovery - ``restore`` rebuilds a cluster from a snapshot or its last etcd
          member, also at new addresses. ``restore_objects`` brings back one namespace.
        - Scale - the workers of a pool join by themselves. Settings follow the number
          of nodes, and Events can have their own etcd.
        - Settings - flags and configuration are checked against upstream's schemas.
          New clusters enforce NetworkPolicies, and reserve memory and CPU.
        - Teams - a lock keeps runs apart, ``history`` says who changed what, and
          outdated checkouts are refused. Pipelines can approve a plan, and detect
          drift.
        - Upgrades - ``upgrade`` reports what would break, runs the new control plane
          on trial with a rollback, and tests one worker first.
        - kubeadm - ``adopt`` takes over a running cluster in place, and ``adopt_rollback``
          undoes that.
      release_summary: 'The first version. It builds and operates highly available
        Kubernetes clusters from plain binaries and systemd units.

        It previews each change, restarts one master at a time, keeps etcd''s quorum,
        and rolls back what does not start.

        It works with ansible-core 2.19 to 2.22, and needs no ``ansible.cfg``.


        If an earlier commit has built or adopted your cluster, follow the porting
        guide below. It includes the steps of the security fixes.

        A new cluster needs neither.

        '
      security_fixes:
        - 'Backups - snapshots in the backup storage are encrypted and authenticated.
          Before, the key of the bucket could read all objects except Secrets,

          and plant the snapshot that ``restore`` takes as ``latest``. An SFTP server
          with an unknown host key is refused.

          '
        - 'Bans - ``remove``, and ``reset`` with ``--limit``, ban the certificates
          of the nodes that leave. Before, a copy of such a disk still had access
          to the API.

          A banned client no longer reads the names of all banned users and hosts.

          '
        - Copies - a copy of a cluster is isolated by default, so that its workloads
          cannot reach the systems of production.
        - Journals - modules no longer write private keys into the journals of the
          hosts. You have to delete the earlier journals, and rotate the keys.
        - 'Network - a node accepts VXLAN only from the other nodes. Before, whoever
          reached UDP 8472 could send packets to pods, past all NetworkPolicies.

          With flannel, a pod sends and receives only with its own addresses. Before,
          it could pass for any other pod, and take its traffic.

          '
        - Output - logs, diffs, plans and reports hide each value of eight characters
          or more from Ansible Vault, and the secrets in your own flags.
        - Pools - pods on the machines of a pool can no longer read its token from
          the metadata service of the cloud.
        - 'Teams - a checkout can no longer put back a secret, a manifest or a template
          that a colleague has replaced.

          Masters and etcd nodes keep the digests of settings encrypted. Before, these
          could confirm a guessed password within a list or a URL.

          '
        - 'Versions - the defaults are containerd 2.4.4, runc 1.5.4, etcd 3.7.5 and
          3.6.18, Kubernetes 1.37.4 and 1.36.8, metrics-server 0.9.2 and CoreDNS 1.15.0.

          A running cluster gets their fixes only with ``upgrade``.

          '
    fragments:
      - 1.0.0.yml
    modules:
      - description: Internal. Prune the objects of add\-ons, write their records,
          and wait for their health
        name: addon_records
        namespace: ''
      - description: Internal. Move a host between kubeadm and the collection
        name: adopted_host
        namespace: ''
      - description: Internal. Change the objects of a cluster that moves between
          kubeadm and the collection
        name: adopted_objects
        namespace: ''
      - description: Internal. Find pods that do not know the current CA of the API
          servers
        name: api_clients_info
        namespace: ''
      - description: Internal. Ask API servers whether they are ready
        name: api_servers_info
        namespace: ''
      - description: Internal. Read which applications are ready, and which ones a
          run would interrupt
        name: applications_info
        namespace: ''
      - description: Internal. Install binaries and image archives with pinned checksums
        name: artifacts
        namespace: ''
      - description: Internal. Find the clients of some APIs in the audit log of an
          API server
        name: audit_log_info
        namespace: ''
      - description: Internal. Create the certificate authorities of a cluster on
          the control node
        name: authorities
        namespace: ''
      - description: Internal. Install packages of the distribution from a bundle
        name: bundled_packages
        namespace: ''
      - description: Internal. Issue certificates for a host, with private keys that
          never leave it
        name: certificates
        namespace: ''
      - description: Read the state of a Kubernetes cluster and the risks of changing
          it
        name: cluster_info
        namespace: ''
      - description: Internal. Manage systemd units together with their configuration
          files
        name: components
        namespace: ''
      - description: Internal. Check whether the components of a host are ready
        name: components_info
        namespace: ''
      - description: Internal. Try the connections between new hosts and their peers
        name: connection_probe
        namespace: ''
      - description: Internal. Encrypt stored objects with the current key
        name: encrypted_objects
        namespace: ''
      - description: Manage users, roles and authentication of etcd
        name: etcd_access
        namespace: ''
      - description: Internal. Read the data of an etcd member, which needs no quorum
        name: etcd_data
        namespace: ''
      - description: Internal. Restore a snapshot into a throwaway etcd, and read
          from it
        name: etcd_drill
        namespace: ''
      - description: Internal. Find out which keys encrypt the values that Kubernetes
          stores in etcd
        name: etcd_encryption_info
        namespace: ''
      - description: Internal. Record in etcd which former clusters it replaces
        name: etcd_fence
        namespace: ''
      - description: Read members, health, versions, database sizes and alarms of
          etcd
        name: etcd_info
        namespace: ''
      - description: Compact and defragment etcd, and disarm its alarms
        name: etcd_maintenance
        namespace: ''
      - description: Add, promote or remove a member of an etcd cluster
        name: etcd_member
        namespace: ''
      - description: Check whether an etcd member may be stopped, removed or added
          now
        name: etcd_quorum
        namespace: ''
      - description: Save, verify and restore etcd snapshots
        name: etcd_snapshot
        namespace: ''
      - description: Check and prepare an upgrade or downgrade of etcd
        name: etcd_version
        namespace: ''
      - description: Internal. Wait until the API servers deny banned nodes, and delete
          these
        name: expelled_nodes
        namespace: ''
      - description: Internal. Store the flannel network configuration in etcd
        name: flannel_network
        namespace: ''
      - description: Internal. Read the records of the runs that have changed the
          cluster
        name: history_info
        namespace: ''
      - description: Internal. Collect the state of a host in one call
        name: host_facts
        namespace: ''
      - description: Internal. Remove everything that the collection installed on
          a host
        name: host_reset
        namespace: ''
      - description: Internal. Pull the images that a node lacks
        name: images
        namespace: ''
      - description: Internal. Find what still uses the credentials of kubeadm on
          an adopted host
        name: kubeadm_files_info
        namespace: ''
      - description: Internal. Read a host of a kubeadm cluster
        name: kubeadm_info
        namespace: ''
      - description: Write a kubeconfig file on the control node
        name: kubeconfig
        namespace: ''
      - description: Create, update or delete objects in a Kubernetes cluster
        name: manifests
        namespace: ''
      - description: Internal. Read the CAs and keys that a master has
        name: master_keys_info
        namespace: ''
      - description: Label, taint, cordon, drain and remove nodes of a Kubernetes
          cluster
        name: node
        namespace: ''
      - description: Read the nodes of a Kubernetes cluster
        name: nodes_info
        namespace: ''
      - description: Internal. Find the processes that hold a lock of the package
          manager
        name: package_locks_info
        namespace: ''
      - description: Internal. Download the packages that the hosts need from their
          distribution
        name: package_repository
        namespace: ''
      - description: Internal. List the packages that can be upgraded
        name: package_upgrades_info
        namespace: ''
      - description: Internal. Release a revision to nodes of pools, and wait for
          their agents
        name: pool_nodes
        namespace: ''
      - description: Internal. Wait until the DNS of a restored cluster follows the
          API
        name: restored_dns
        namespace: ''
      - description: Internal. Wait until the Nodes of a restored snapshot follow
          the API, or are NotReady
        name: restored_nodes
        namespace: ''
      - description: Internal. Create the objects of a snapshot that a running cluster
          lacks
        name: restored_objects
        namespace: ''
      - description: Internal. Wait until components use their renewed certificates
        name: served_certificates
        namespace: ''
      - description: Internal. Find out how long tokens of a former signing key are
          used
        name: service_account_tokens_info
        namespace: ''
      - description: Internal. Test a Kubernetes cluster with pods
        name: smoke_test
        namespace: ''
      - description: Internal. Turn values of etcd into objects with a throwaway etcd
          and API server
        name: stored_objects_info
        namespace: ''
      - description: Internal. Manage a systemd timer with its service
        name: timer
        namespace: ''
      - description: Internal. Run a command as systemd would run it for a timer
        name: timer_check
        namespace: ''
      - description: Internal. Keep CAs in the trust store of the operating system
        name: trust_store
        namespace: ''
      - description: Internal. Read the units and journals of a host for the playbook
          diagnose
        name: units_info
        namespace: ''
      - description: Internal. Read the APIs, Helm releases and pods that can break
          or block an upgrade
        name: upgrade_info
        namespace: ''
      - description: Internal. Bind a ClusterRole to a user, or delete the bindings
          of this user
        name: user_binding
        namespace: ''
      - description: Internal. Check the inventory and the keys of the control node
          against the running cluster
        name: witness
        namespace: ''
    objects:
      role:
        - description: Cannot run alone. Use the playbook site to apply CoreDNS, optional
            add\-ons and your own objects
          name: addons
          namespace: null
        - description: Cannot run alone. Use the playbook adopt to adopt a running
            kubeadm cluster in place
          name: adopt
          namespace: null
        - description: Cannot run alone. Use the playbook site to install the binaries
            and image archives of the cluster
          name: artifacts
          namespace: null
        - description: Cannot run alone. Use the playbook bundle to write and check
            the archive for an air gap
          name: bundle
          namespace: null
        - description: Check the inventory and all variables
          name: cluster
          namespace: null
        - description: Cannot run alone. Use the playbook site to run containerd,
            CRI\-O or Docker from their release binaries
          name: container_runtime
          namespace: null
        - description: Cannot run alone. Use the playbook diagnose to write one archive
            about a cluster
          name: diagnose
          namespace: null
        - description: Cannot run alone. Use the playbook drill to prove that the
            latest backup restores
          name: drill
          namespace: null
        - description: Cannot run alone. Use the playbook site to run the etcd member
            of a host
          name: etcd
          namespace: null
        - description: Cannot run alone. Use the playbook site to run flannel as the
            pod network
          name: flannel
          namespace: null
        - description: Cannot run alone. Use the playbook heal to replace dead etcd
            members with spares
          name: heal
          namespace: null
        - description: Cannot run alone. Use the playbook site to run haproxy in front
            of the API servers, on each node
          name: load_balancer
          namespace: null
        - description: Cannot run alone. Use the playbook site to send the logs of
            hosts and pods to an OTLP or syslog endpoint
          name: log_shipper
          namespace: null
        - description: Cannot run alone. Use the playbook maintenance to take a host
            out, and to bring it back
          name: maintenance
          namespace: null
        - description: Cannot run alone. Use the playbook site to run API server,
            controller manager and scheduler
          name: masters
          namespace: null
        - description: Cannot run alone. Use the playbook site to let Prometheus read
            the metrics of all components
          name: monitoring
          namespace: null
        - description: Cannot run alone. Use the playbook site to prepare a host for
            Kubernetes
          name: node
          namespace: null
        - description: Cannot run alone. Use the playbook pin to write the checksums
            of upstream releases into the checksum file
          name: pin
          namespace: null
        - description: Cannot run alone. Use the playbook site to prepare a cluster
            for workers that join by themselves
          name: pools
          namespace: null
        - description: Cannot run alone. Use the playbook reboot to upgrade the packages
            of a host, and reboot it
          name: reboot
          namespace: null
        - description: Cannot run alone. Use the playbook remove to remove hosts from
            a running cluster
          name: remove
          namespace: null
        - description: Cannot run alone. Use the playbook reset to remove everything
            that the collection installed on a host
          name: reset
          namespace: null
        - description: Cannot run alone. Use the playbook restore to restore a cluster
            from an etcd snapshot
          name: restore
          namespace: null
        - description: Cannot run alone. Use the playbook restore\_objects to bring
            a namespace or some objects back from a backup
          name: restore_objects
          namespace: null
        - description: Cannot run alone. Use the playbook rotate\_ca or rotate\_keys
            to replace CAs and keys while the cluster works
          name: rotate
          namespace: null
        - description: Cannot run alone. Use the playbook smoke\_test to test a cluster
            with pods
          name: smoke_test
          namespace: null
        - description: Cannot run alone. Use the playbook status to report the state
            of a cluster
          name: status
          namespace: null
        - description: Cannot run alone. Use the playbook upgrade to check a cluster,
            upgrade it, and report the result
          name: upgrade
          namespace: null
        - description: Cannot run alone. Use the playbook site to run kubelet and
            kube\-proxy
          name: workers
          namespace: null
    plugins:
      callback:
        - description: Count the remote executions of a playbook
          name: count_executions
          namespace: null
        - description: Print the progress of a run, its slow tasks, and the cause
            of a failure
          name: progress
          namespace: null
        - description: Print only the progress of a run and its answer
          name: quiet
          namespace: null
      filter:
        - description: Merge further packages over those of the collection
          name: artifact_packages
          namespace: null
        - description: Internal. Read a list or a mapping by the type of a variable
          name: as_declared
          namespace: null
        - description: Internal. Read a list that may be given as text
          name: as_list
          namespace: null
        - description: Internal. Read a mapping that may be given as text
          name: as_mapping
          namespace: null
        - description: Create the authorization configuration of API servers
          name: authorization_config
          namespace: null
        - description: Internal. Compute a value with a function of the collection
          name: call
          namespace: null
        - description: Write registries, a proxy and runtime classes in the format
            of a container runtime
          name: container_runtime
          namespace: null
        - description: Report a failure, the restarts before it, and the next command
          name: failure_report
          namespace: null
        - description: Insert the fields of a mapping into a string
          name: formatted
          namespace: null
        - description: Create a kubeconfig that refers to certificate files
          name: kubeconfig
          namespace: null
        - description: List the metrics that components serve on the loopback address
          name: local_metrics
          namespace: null
        - description: Merge layers of settings
          name: merge_settings
          namespace: null
        - description: Convert the name of a host to that of its Node
          name: node_name
          namespace: null
        - description: Compute roles, labels and taints of a host's Node object
          name: node_object
          namespace: null
        - description: Write the configuration with which Prometheus reads the metrics
            of a cluster
          name: prometheus_config
          namespace: null
        - description: Write the objects with which the Prometheus Operator reads
            the metrics of a cluster
          name: prometheus_objects
          namespace: null
        - description: Choose the master that runs changes of nodes
          name: reachable_master
          namespace: null
        - description: Define the components that need no role
          name: standalone_components
          namespace: null
        - description: Convert settings to TOML
          name: to_toml
          namespace: null
        - description: Convert flags to the arguments of a systemd unit
          name: unit_arguments
          namespace: null
        - description: Report the restarts of a run and their duration
          name: upgrade_summary
          namespace: null
      inventory:
        - description: List the machines of pools
          name: pools
          namespace: null
      lookup:
        - description: Internal. Compute a value with a function of the collection
            that reads variables
          name: call
          namespace: null
        - description: Find the hosts that API servers have to refuse
          name: expelled_hosts
          namespace: null
        - description: Internal. Name the hosts of a first play, and refuse a run
            that cannot reach its first task
          name: first_hosts
          namespace: null
        - description: Read a secret of the cluster on the control node
          name: pki_secret
          namespace: null
        - description: Internal. Read a field of the plan of the run
          name: plan
          namespace: null
        - description: Verify an etcd snapshot on the control node
          name: snapshot_facts
          namespace: null
        - description: Internal. List the steps of a stage that the plan of the run
            has hosts for
          name: steps
          namespace: null
    release_date: '2027-01-10'
