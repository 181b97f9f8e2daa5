---
- name: Read the nodes
  quorate.kubernetes.nodes_info:
    server: "{{ __pools_server }}"
    pki_directory: "{{ pools_pki_directory }}"
    pki_passphrase: "{{ pools_pki_passphrase }}"
    volumes: true
  register: __pools_read

- name: Check that the pools have no nodes
  ansible.builtin.assert:
    that: __pools_plan.without_pool | length == 0
    fail_msg: >-
      The cluster has the pool {{ lookup('quorate.kubernetes.plan', 'survey.former_pools') | join(', ') }}, but cluster_pools does not, and these nodes would be
      cut off: {{ __pools_plan.without_pool[:10] | join(', ') }}. Your copy of the inventory may be outdated.
      To delete a pool, first set its maximum to 0, and delete its machines and their Nodes.{{ __pools_volume_warning if __pools_volumes else '' }}
    quiet: true
  vars:
    __pools_volumes: >-
      {{ __pools_read.volumes | default({}) | quorate.kubernetes.call('_plan/_rollout/_volume_report.py:format_text', __pools_plan.without_pool) }}
    __pools_volume_warning: "\nThe data of these volumes is lost with the machines, so copy it first:\n{{ __pools_volumes }}"
