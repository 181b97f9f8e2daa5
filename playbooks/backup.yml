---
# Saves an etcd snapshot on a member and on the control node, and the CAs and keys in an encrypted archive.
# It checks that the archive decrypts the snapshot. With cluster_remote, both also go there.
# Manual: docs/backup.md#make-a-backup
- name: Check the inventory and observe the hosts
  import_playbook: stages/observe.yml
  vars: {__cluster_needs: etcd, __cluster_purpose: upkeep, __cluster_saves_keys: true}

- name: Save an etcd snapshot, and the keys that decrypt it
  import_playbook: stages/backup.yml

- name: Release the run lock
  import_playbook: stages/unlock.yml
  vars: {__unlock_next: [run the playbook drill to prove that a backup can be restored.]}
