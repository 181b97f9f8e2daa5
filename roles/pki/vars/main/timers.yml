---
# The timers of the control node. The tasks file of each sets __pki_timer to its entry. The last word of a command is the playbook.
__pki_renewal_timer:
  description: Renew the certificates of a Kubernetes cluster
  installed: "{{ pki_renewal_timer }}"
  unit: "{{ pki_renewal_unit }}"
  unit_template: "{{ pki_renewal_unit_template }}"
  timer_template: "{{ pki_renewal_timer_template }}"
  schedule: "{{ pki_renewal_schedule }}"
  user: "{{ pki_renewal_user }}"
  failure_unit: "{{ pki_renewal_failure_unit }}"
  command: "{{ __pki_renewal_command }}"

__pki_backup_timer:
  description: Back up a Kubernetes cluster
  installed: "{{ pki_backup_timer }}"
  unit: "{{ pki_backup_unit }}"
  unit_template: "{{ pki_backup_unit_template }}"
  timer_template: "{{ pki_backup_timer_template }}"
  schedule: "{{ pki_backup_schedule }}"
  user: "{{ pki_backup_user }}"
  failure_unit: "{{ pki_backup_failure_unit }}"
  command: "{{ __pki_inventories + pki_backup_arguments | quorate.kubernetes.as_list + ['quorate.kubernetes.backup'] }}"

# Templates of users may read it.
__pki_renewal_command: "{{ __pki_inventories + pki_renewal_arguments | quorate.kubernetes.as_list + ['quorate.kubernetes.renew_certificates'] }}"

__pki_inventories: "{{ ansible_inventory_sources | map('regex_replace', '^', '--inventory=') | list }}"
