---
# For playbooks that end with a backup, and must not begin if it would be incomplete.
- name: Check that the archive has a passphrase
  ansible.builtin.assert:
    that: pki_archive_passphrase | length > 0
    fail_msg: Nothing was changed, because this run ends with a backup, and keys are never saved without a passphrase. Set pki_archive_passphrase.
    quiet: true

- name: Check that the snapshot leaves the member
  ansible.builtin.assert:
    that: etcd_snapshot_destination | default(cluster_topology.directory ~ '/snapshots') is truthy
    fail_msg: Nothing was changed, because this run ends with a backup, whose snapshot would stay on a member. Remove the empty etcd_snapshot_destination.
    quiet: true
