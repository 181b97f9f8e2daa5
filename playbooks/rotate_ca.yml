---
# Replaces the CAs while the cluster works: ansible-playbook -i INVENTORY quorate.kubernetes.rotate_ca
# -e rotate_only=etcd replaces only that one of kubernetes, etcd, front_proxy and pools. -e rotate_until=use stops before the old ones are refused.
# If the run is interrupted, run it again.
# Usual variables: rotate_only, rotate_until, rotate_ignore_outdated_clients
# Manual: docs/certificates.md#rotate-the-cas
- name: Replace the CAs
  import_playbook: stages/rotation.yml
  vars:
    __rotate_names: [kubernetes, etcd, front_proxy, pools]
    __cluster_needs_all_nodes: true

- name: Save a backup with the new CAs, if backups are set up
  import_playbook: stages/backup.yml
  vars: {__backup_if_set_up: true}

- name: Release the run lock
  import_playbook: stages/unlock.yml
