---
# __cluster_part is the name of a part of the plan. plugins/plugin_utils/_run/_model.py describes the parts.
- name: "Decide a part of the plan: {{ __cluster_part }}"
  quorate.kubernetes.run_plan:
    part: "{{ __cluster_part }}"
    compared: "{{ __cluster_compared | default(omit) }}"
    connected: "{{ __cluster_connected | default(omit) }}"
    drain: "{{ __plan_drains | default(omit) }}"
    healing: "{{ __cluster_healing | default(omit) }}"
  # One plan for all hosts.
  run_once: true
  register: __cluster_decided

- name: Keep the plan for later plays
  ansible.builtin.import_tasks: keep_plan.yml
