---
# __cluster_part is the name of a part of the plan. plugins/plugin_utils/_run/_model.py describes the parts.
- name: "Decide a part of the plan: {{ __cluster_part }}"
  quorate.kubernetes.run_plan:
    part: "{{ __cluster_part }}"
    compared: "{{ __cluster_compared | default(omit) }}"
    drain: "{{ __plan_drains | default(omit) }}"
    healing: "{{ __cluster_healing | default(omit) }}"
    identify: "{{ __cluster_identify | default(omit) }}"
    leaves_out: "{{ __cluster_leaves_out | default(omit) }}"
  # One plan for all hosts.
  run_once: true
  register: __cluster_decided

# A play has no variables of hosts before it has hosts, except through hostvars. The lookup plan reads it there.
- name: Keep the plan for later plays
  # Not returned as ansible_facts by the action, because a fact cache would keep it for later runs.
  ansible.builtin.set_fact:
    __cluster_plan: "{{ __cluster_decided.run_plan }}"
  # An inventory may call it 127.0.0.1. This works also if the limit of the run leaves it out.
  delegate_to: "{{ hostvars.localhost.inventory_hostname }}"
  delegate_facts: true
  # One plan for all hosts.
  run_once: true
