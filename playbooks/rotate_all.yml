---
# Replaces all CAs and keys in one rotation, also the key of the pool tokens: ansible-playbook quorate.kubernetes.rotate_all
# Use it if pki has leaked. With one rotation after the other, an old key could fetch new credentials in between.
# Usual variables: rotate_ignore_outdated_clients, rotate_token_seconds
# Manual: docs/security.md#an-administrator-leaves
- name: Replace the CAs and keys
  import_playbook: stages/rotation.yml
  vars:
    __rotate_names: [kubernetes, etcd, front_proxy, pools, encryption, service_account, pool_tokens]
    __rotate_everything: true
    __cluster_needs_all_nodes: true

- name: Save a backup with the new CAs and keys, if backups are set up
  import_playbook: stages/backup.yml
  vars: {__backup_if_set_up: true}

- name: Release the run lock
  import_playbook: stages/unlock.yml
