---
# The timers of the control node. The tasks file of each sets __pki_timer to its entry. The last word of a command is the playbook.
__pki_renewal_timer:
  description: Renew the certificates of a Kubernetes cluster
  installed: "{{ pki_renewal_timer }}"
  unit: "{{ pki_renewal_unit }}"
  unit_template: "{{ pki_renewal_unit_template }}"
  timer_template: "{{ pki_renewal_timer_template }}"
  schedule: "{{ pki_renewal_schedule }}"
  cron: "@weekly"
  user: "{{ pki_renewal_user }}"
  failure_unit: "{{ pki_renewal_failure_unit }}"
  command: "{{ __pki_renewal_command }}"
  can_do_without: [pki_archive_passphrase]

__pki_backup_timer:
  description: Back up a Kubernetes cluster
  installed: "{{ pki_backup_timer }}"
  unit: "{{ pki_backup_unit }}"
  unit_template: "{{ pki_backup_unit_template }}"
  timer_template: "{{ pki_backup_timer_template }}"
  schedule: "{{ pki_backup_schedule }}"
  cron: "@daily"
  user: "{{ pki_backup_user }}"
  failure_unit: "{{ pki_backup_failure_unit }}"
  command: "{{ __pki_inventories + pki_backup_arguments | quorate.kubernetes.as_list + ['quorate.kubernetes.backup'] }}"
  saves_backups: true

__pki_timer_service: "{{ lookup('ansible.builtin.template', __pki_timer.unit_template) }}"
__pki_timer_name: >-
  {{ __pki_timer.unit | quorate.kubernetes.call('_report/_timers.py:choose_name',
  service=__pki_timer_service, sources=ansible_inventory_sources, directory=cluster_topology.directory) }}

# Templates of users may read it.
__pki_renewal_command: "{{ __pki_inventories + pki_renewal_arguments | quorate.kubernetes.as_list + ['quorate.kubernetes.renew_certificates'] }}"

__pki_inventories: "{{ ansible_inventory_sources | map('regex_replace', '^', '--inventory=') | list }}"

# The service and its trial run alike. pip may have put ansible-playbook into another folder than Python.
__pki_timer_script: "{{ ansible_playbook_python | dirname }}/ansible-playbook"
__pki_timer_program: "{{ [__pki_timer_script] if __pki_timer_script is file else [ansible_playbook_python, '-m', 'ansible', 'playbook'] }}"
__pki_timer_directory: "{{ '.' | realpath }}"
__pki_timer_environment: "{{ __pki_timer_settings | dict2items | selectattr('value') | items2dict }}"
__pki_timer_settings:
  ANSIBLE_COLLECTIONS_PATH: "{{ lookup('ansible.builtin.config', 'COLLECTIONS_PATHS') | join(':') }}"
  ANSIBLE_CONFIG: "{{ ansible_config_file | default('', true) }}"
  ANSIBLE_DISPLAY_SKIPPED_HOSTS: "false"
  ANSIBLE_NOCOLOR: "1"
  # Ansible refuses to start without UTF-8.
  LANG: C.UTF-8
  # For rclone, and for what SSH, a vault script or an external signer call.
  PATH: "{{ lookup('ansible.builtin.env', 'PATH') | split(':') | select('abs') | unique(case_sensitive=true) | join(':') }}"

# Long enough for an upgrade that takes all night. The arguments of the user come later, and take precedence.
__pki_timer_options: [--extra-vars=cluster_lock_timeout=43200]

__pki_has_systemd: "{{ '/run/systemd/system' is directory }}"
__pki_cron_command: >-
  cd {{ __pki_timer_directory | quote }} &&
  {{ (['env'] + __pki_timer_environment.items() | map('join', '=') | list + __pki_timer_program + __pki_timer_options + __pki_timer.command)
  | map('quote') | join(' ') }}

__pki_timer_trial:
  - --check
  - "--extra-vars={{ {'__pki_timer_needs': __pki_timer_has | reject('in', __pki_timer.can_do_without | default([])) | list} | to_json }}"
  - "--extra-vars={{ {'__pki_timer_saves_backups': __pki_timer.saves_backups | default(false)} | to_json }}"
  - quorate.kubernetes.stages.timer_check

# Without one of these, a backup would succeed and save less.
__pki_timer_has: "{{ (['pki_archive_passphrase'] if __pki_timer_passphrase | bool else []) + (['cluster_remote'] if cluster_topology.remote else []) }}"
__pki_timer_passphrase: >-
  {{ hostvars[cluster_topology.masters[0]].pki_archive_passphrase | default(hostvars[cluster_topology.masters[0]].pki_passphrase)
  | default(pki_archive_passphrase) | length > 0 }}

# The playbook backup takes its settings from a member.
__pki_timer_member: "{{ cluster_topology.etcd[0] }}"
__pki_timer_has_external_keys: >-
  {{ (hostvars[cluster_topology.masters[0]].masters_api_server_flags | default({})
  | quorate.kubernetes.as_declared('masters_api_server_flags')).get('encryption-provider-config') is string
  or ['kubernetes', 'etcd', 'front_proxy'] | map('regex_replace', '$', '/sign') | map('regex_replace', '^', pki_directory ~ '/')
  | select('file') | list | length > 0 }}
