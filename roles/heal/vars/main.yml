---
__heal_directory: "{{ cluster_topology.directory }}"
__heal_patient: "{{ heal_mode != 'at_once' }}"

__heal_views: >-
  {{ dict(cluster_topology.etcd | zip(cluster_topology.etcd | map('extract', hostvars) | map(attribute='__heal_etcd_info', default={}))) }}
__heal_events_views: >-
  {{ dict(cluster_topology.etcd | zip(cluster_topology.etcd | map('extract', hostvars) | map(attribute='__heal_events_info', default={}))) }}

# A spare with this folder was a member before.
__heal_events: "{{ etcd_events_directory | default('/var/lib/etcd-events') }}"
__heal_data: "{{ etcd_data_directory | default('/var/lib/etcd') }}/member"
__heal_log: "{{ (etcd_log_directory | default('', true) or __heal_data) ~ '/wal' }}"

__heal_report: "{{ cluster_topology.etcd_replaced | quorate.kubernetes.call('_operations/_heal/_report.py:format_lines', **__heal_outcome) }}"
__heal_outcome:
  directory: "{{ __heal_directory }}"
  advice: "{{ __heal_begun.advice }}"
  unreachable_masters: "{{ lookup('quorate.kubernetes.plan', 'replacement.unreachable_masters') }}"
  differing_masters: "{{ lookup('quorate.kubernetes.plan', 'replacement.differing_masters') }}"
  check_mode: "{{ ansible_check_mode }}"

# The command of the watcher, with this inventory.
__heal_command: >-
  {{ __heal_inventories + ['--extra-vars=heal_mode=patient']
  + heal_watcher_arguments | quorate.kubernetes.as_list + ['quorate.kubernetes.heal'] }}
__heal_inventories: "{{ ansible_inventory_sources | map('regex_replace', '^', '--inventory=') | list }}"

__heal_watcher_service: "{{ lookup('ansible.builtin.template', heal_watcher_unit_template) }}"
__heal_watcher_name: >-
  {{ heal_watcher_unit | quorate.kubernetes.call('_report/_timers.py:choose_name',
  service=__heal_watcher_service, sources=ansible_inventory_sources, directory=cluster_topology.directory) }}
