---
- name: Decide which hosts take part
  ansible.builtin.import_role:
    name: quorate.kubernetes.cluster
    tasks_from: decide
  vars:
    __cluster_part: healing
    __cluster_healing:
      action: "{{ 'look' if heal_mode == 'look' else __heal_decided.decision.action }}"
      needs_machines: "{{ __heal_decided.machines | length > 0 }}"
      unreachable: "{{ __heal_decided.unreachable_members }}"
