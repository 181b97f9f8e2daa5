---
__heal_directory: "{{ hostvars[cluster_topology.hosts | first].inventory_dir }}"
__heal_patient: "{{ heal_mode != 'at_once' }}"

__heal_views: >-
  {{ dict(cluster_topology.etcd | zip(cluster_topology.etcd | map('extract', hostvars) | map(attribute='__heal_etcd_info', default={}))) }}

# A spare with this folder was a member before.
__heal_data: "{{ etcd_data_directory | default('/var/lib/etcd') }}/member"

__heal_places: >-
  {{ cluster_topology.etcd_replaced | dict2items | map('quorate.kubernetes.formatted', '{value} has taken the place of {key}') | join(', ') }}
__heal_report: "{{ [__heal_done] + __heal_begun.advice + [__heal_then] }}"
__heal_verb: "{{ 'etcd would be healed so' if ansible_check_mode else 'etcd is healed' }}"  # only a word
__heal_done: >-
  {{ __heal_verb }}: {{ __heal_places }}. {{ __heal_directory }}/etcd_replaced.txt records it, and every playbook reads that file. Keep it with the
  inventory. Change the inventory accordingly when you have time:
__heal_then: "Reset a replaced host before you use it again. {{ __heal_not_restarted }}"

# Why API servers were not restarted with the new members.
__heal_not_restarted: >-
  {{ __heal_unreachable_masters | join(', ') ~ ' did not answer, so no API server was restarted. They use the remaining members. Run site when all
  masters are reachable, or remove those that are dead.' if __heal_unreachable_masters else
  'Run site: the API servers of ' ~ __heal_other_masters | join(', ') ~ ' were not restarted with the new member, because these hosts also differ from
  the inventory in other ways.'
  if __heal_other_masters else '' }}
__heal_unreachable_masters: "{{ lookup('quorate.kubernetes.plan', 'replacement.unreachable_masters') }}"
__heal_other_masters: "{{ lookup('quorate.kubernetes.plan', 'replacement.differing_masters') }}"

# The command of the watcher, with this inventory.
__heal_command: >-
  {{ (ansible_inventory_sources | map('regex_replace', '^', '--inventory=') | list) +
     ['--extra-vars=heal_mode=patient'] + heal_watcher_arguments + ['quorate.kubernetes.heal'] }}
