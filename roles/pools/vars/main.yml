---
__pools_server: "https://127.0.0.1:{{ cluster_topology.api.port }}"

__pools_flannel_prefix: "{{ __pools_flannel_flag ~ ('' if '/' in __pools_flannel_flag else '/') }}"
__pools_flannel_flag: >-
  {{ (flannel_flags | default({}, true) | quorate.kubernetes.as_mapping)['kube-annotation-prefix'] | default('flannel.alpha.coreos.com', true) }}

# In a preview, the cluster may not run yet.
__pools_can_ask: "{{ not ansible_check_mode or __pools_approver_runs }}"
__pools_approver_runs: >-
  {{ (ansible_facts.host_observation.components['pool-approver'] | default({})).get('unit', {}).get('active') == 'active' }}

__pools_plan: >-
  {{ __pools_staying
  | quorate.kubernetes.call('_operations/_pools/_update_plan.py:plan', pools=cluster_topology.pools, revisions=__pools_revisions, batch=pools_batch,
  drains=__pools_drains | length > 0, limits=__workers_limits.wave_limits | default(none),
  tests_canaries=__pools_playbook.tests_canaries, new_canaries=__pools_playbook.upgrades and upgrade_canary | default(false) | bool) }}
__pools_playbook: "{{ lookup('quorate.kubernetes.plan', 'cluster.playbook') }}"
# The playbook remove has drained the nodes that leave, and they have to stay cordoned.
__pools_staying: "{{ __pools_read.nodes | rejectattr('name', 'in', remove_plan.deleted | default([]) | map(attribute='name') | list) | list }}"
__pools_revisions: "{{ __pools_published.revisions | default({}) }}"

__pools_are_postponed: "{{ lookup('quorate.kubernetes.plan', 'postponed.hosts') | length > 0 }}"
# In check mode no pod moves, so the plan still holds.
__pools_checks_wave: "{{ __pools_wave | length > 1 and not ansible_check_mode and not __pools_are_postponed and __pools_plan.drains_in_waves }}"
__pools_outdated: "{{ __pools_staying | selectattr('rejected_pods', 'defined') | list }}"
# The reason for each node that is drained.
__pools_drains: "{{ lookup('quorate.kubernetes.call', '_plan/_run/_drains.py:select_pool_nodes', __pools_outdated) }}"
__pools_drained_batches: "{{ __pools_plan.batches | map('intersect', __pools_drains | list) | map('sort') | select | list }}"

# A node that misses a stage of a rotation is cut off. So a rotation ignores a limit, and waits for nodes that are not ready.
__pools_rotates: "{{ __rotate_stage is defined }}"
__pools_waits_for_all: "{{ __pools_rotates and not rotate_ignore_outdated_clients | default(false) | bool }}"
__pools_releases: "{{ (__pools_rotates or ansible_limit is not defined) and not __pools_publishes_only and not __pools_are_cut_off }}"
__pools_are_cut_off: "{{ 'kubernetes' in rotate_before.expired | default([]) }}"
