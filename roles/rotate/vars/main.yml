---
__rotate_chosen: "{{ [rotate_only] | flatten | map('split', ',') | flatten | map('trim') | select | unique or __rotate_names }}"
__rotate_expired: "{{ rotate_before.expired | default([]) }}"
__rotate_stops_etcd: "{{ 'etcd' in __rotate_expired or rotate_before.downtime | default(false) }}"
