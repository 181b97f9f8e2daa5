---
# Replaces the CAs while the cluster works: ansible-playbook quorate.kubernetes.rotate_ca
# -e rotate_only=etcd replaces only that one of kubernetes, etcd, front_proxy and pools. -e rotate_until=use stops before the old ones are refused.
# -e rotate_lost=pki first rebuilds a lost pki from the masters. If the run is interrupted, run it again.
# Usual variables: rotate_only, rotate_until, rotate_ignore_outdated_clients, rotate_lost
# Manual: docs/certificates.md#rotate-the-cas
- name: Rebuild pki, if it is lost
  import_playbook: stages/rebuild_pki.yml

- name: Replace the CAs
  import_playbook: stages/rotation.yml
  vars:
    __rotate_names: [kubernetes, etcd, front_proxy, pools]
    __cluster_needs_all_nodes: true
    __cluster_run: "{{ cluster_topology.run | default('') if rotate_lost | default('none') != 'none' else '' }}"

- name: Save a backup with the new CAs, if backups are set up
  import_playbook: stages/backup.yml
  vars: {__backup_if_set_up: true}
  # Until the stage use, a rebuilt pki lacks the keys that a restore needs.
  when: rotate_lost | default('none') == 'none' or rotate_until | default('drop') != 'add'

- name: Release the run lock
  import_playbook: stages/unlock.yml
