---
breaking_changes:
  - >-
    restore - unless a surviving master has the current bans, the restored API servers refuse all earlier kubeconfigs, the certificate of Prometheus,
    and the certificates of hosts that the run does not reach. Run the commands at the end of the restore to write new ones,
    or add ``-e restore_keep_kubeconfigs=true`` to keep the old ones.
  - >-
    site - a cluster that ``cluster_start_empty`` builds with the CAs of a lost one refuses all earlier kubeconfigs.
    Write new ones with the playbook ``kubeconfig``.
  - kubeconfig - a group that begins with ``quorate:issued-after:`` is refused. Take it out of ``pki_user_groups``.
bugfixes:
  - history - it no longer lists kubeconfigs of a former CA, or those that a line of ``expelled_hosts.txt`` refuses.
