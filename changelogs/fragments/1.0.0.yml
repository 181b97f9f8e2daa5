---
release_summary: |
  The first release. It builds and operates highly available Kubernetes clusters from plain binaries and systemd units.
  It previews each change, restarts one master at a time, keeps etcd's quorum, and rolls back what does not start.
  It works with ansible-core 2.19 to 2.22, and needs no ``ansible.cfg``.
major_changes:
  - Build - ``site`` builds a cluster with containerd, CRI-O or Docker, and with flannel or your own CNI. Dual stack and a virtual API address are optional.
  - Network - a run that adds hosts checks their ports and their pod network, and names what a firewall blocks.
  - Settings - flags and configuration are checked against upstream's schemas. New clusters enforce NetworkPolicies, and reserve memory and CPU.
  - Applications - local volumes, LoadBalancer addresses, Gateway API and Ingress are built in. The inventory can name your own add-ons and Helm charts.
  - Hosts - playbooks add, reboot, remove, expel and reset hosts, take them out for maintenance, and replace dead etcd members.
  - Upgrades - ``upgrade`` reports what would break, runs the new control plane on trial with a rollback, and tests one worker first.
  - Drains - they keep the last ready replica of an application until another is ready. Previews and summaries name the applications that are down.
  - Certificates - playbooks renew certificates, rotate CAs and keys, and lock out a former administrator.
  - Backups - ``backup`` saves etcd and the keys, also to a bucket, and ``drill`` tests them.
  - Recovery - ``restore`` rebuilds a cluster from a snapshot or its last etcd member, also at new addresses. ``restore_objects`` brings back one namespace.
  - Health - ``status`` says what is broken, ``smoke_test`` tests with pods, and ``diagnose`` writes a support archive. Metrics, alerts and logs are optional.
  - Teams - a lock keeps runs apart, ``history`` says who changed what, and outdated checkouts are refused. Pipelines can approve a plan, and detect drift.
  - Scale - the workers of a pool join by themselves. Settings follow the number of nodes, and Events can have their own etcd.
  - Company CAs - a rotation keeps an intermediate CA below its root, and Vault can hold the CA keys.
  - Air gap - ``bundle`` writes one archive for an installation without Internet access.
  - kubeadm - ``adopt`` takes over a running cluster in place, and ``adopt_rollback`` undoes that.
