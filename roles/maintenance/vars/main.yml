---
__maintenance_names: "{{ [maintenance_take_out, maintenance_bring_back] | map('string') | select | list }}"
__maintenance_host: "{{ __maintenance_names | first }}"
__maintenance_known: "{{ ['masters', 'workers', 'etcd', 'etcd_spares'] | select('in', groups) | map('extract', groups) | flatten | unique }}"
__maintenance_command: "{{ 'maintenance' | quorate.kubernetes.call('_common/_command.py:format_playbook') }}"

__maintenance_has_answered: "{{ __maintenance_host in lookup('quorate.kubernetes.plan', 'maintenance.take_out') }}"
__maintenance_is_essential: >-
  {{ cluster_topology.masters == [__maintenance_host] or (__maintenance_host in cluster_topology.etcd and cluster_topology.etcd | length < 3) }}

__maintenance_out: >-
  {{ __maintenance_host }} is out for maintenance. You may shut it down now.
  {{ 'The API is down while it is off.' if __maintenance_is_essential else '' }}
__maintenance_silent: >-
  {{ __maintenance_host }} is recorded as out for maintenance. But it does not answer, so it was neither checked nor drained.
__maintenance_return: >-
  when it is up again, bring it back: {{ __maintenance_command }} -e maintenance_bring_back={{ __maintenance_host | quote }}
__maintenance_upgrade: >-
  run the playbook upgrade.
  The cluster does not run all versions of the inventory, so {{ __maintenance_host }} has come back as it was.
