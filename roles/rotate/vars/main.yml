---
__rotate_chosen: "{{ rotate_only | quorate.kubernetes.as_declared('rotate_only') | unique or __rotate_names }}"
__rotate_expired: "{{ rotate_before.expired | default([]) }}"
__rotate_recovers: "{{ rotate_lost != 'none' and rotate_until == 'add' }}"
__rotate_stops_etcd: "{{ 'etcd' in __rotate_expired or rotate_before.downtime | default(false) }}"

__rotate_backup_follows: >-
  All hosts have applied the stages of this run. It now saves a backup, because earlier ones lack the new CAs and keys. If that fails, the exit code is
  not 0. Then run the playbook backup, and not this one, which could begin another rotation.
__rotate_no_backup: >-
  All hosts have applied the stages of this run. No backup has the new CAs and keys, because pki_archive_passphrase is not set. Set it and run the
  playbook backup, or copy {{ rotate_pki_directory }} to a safe place.

# Below these directories, host_facts probes only for files of kubeadm.
__rotate_kubeadm_traces: >-
  {{ ansible_facts.host_observation.probes | default({}) | dict2items | selectattr('key', 'match', '/etc/kubernetes/|/var/lib/kubelet/')
  | rejectattr('value', 'equalto', 'absent') | list }}
