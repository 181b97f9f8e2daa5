---
# A healthy member of the run that is not the leader, or else its first member.
__drill_host: "{{ (ansible_play_hosts | select('in', __drill_followers) | list + ansible_play_hosts) | first }}"
__drill_followers: "{{ __drill_etcd.members | default([]) | selectattr('healthy') | rejectattr('leader') | map(attribute='name') | list }}"

__drill_master: "{{ cluster_topology.masters | first }}"
__drill_encrypts: "{{ hostvars[__drill_master].masters_encryption | default(true) }}"
__drill_resources: "{{ hostvars[__drill_master].masters_encrypted_resources | default(['secrets']) | quorate.kubernetes.as_list }}"

__drill_not_recorded: The drill of a named snapshot is not recorded for status and the alerts.

__drill_timer:
  description: Drill the latest backup of a Kubernetes cluster
  installed: "{{ drill_timer }}"
  unit: "{{ drill_unit }}"
  unit_template: "{{ pki_backup_unit_template }}"
  timer_template: "{{ pki_backup_timer_template }}"
  schedule: "{{ drill_schedule }}"
  cron: 0 10 * * 2
  user: "{{ drill_user }}"
  failure_unit: "{{ drill_failure_unit }}"
  command: "{{ __pki_inventories + drill_arguments | quorate.kubernetes.as_list + ['quorate.kubernetes.drill'] }}"
