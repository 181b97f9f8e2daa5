---
# Replaces the keys that sign tokens and encrypt Secrets while the cluster works: ansible-playbook quorate.kubernetes.rotate_keys
# -e rotate_only=encryption replaces only that one of service_account and encryption. -e rotate_only=pool_tokens replaces the key of the pool tokens.
# The old key for tokens is accepted until they have expired. The run says when to refuse it, and how.
# Usual variables: rotate_only, rotate_until, rotate_token_seconds
# Manual: docs/certificates.md#rotate-cas-and-keys
- name: Replace the keys
  import_playbook: stages/rotation.yml
  vars:
    __rotate_names: [encryption, service_account]

- name: Save a backup with the new keys, if backups are set up
  import_playbook: stages/backup.yml
  vars: {__backup_if_set_up: true}

- name: Release the run lock
  import_playbook: stages/unlock.yml
