---
# The rules are in plugins/plugin_utils/_plan/_rollout/_rollout_plan.py.
- name: Decide the order in which hosts are changed
  quorate.kubernetes.run_plan:
    part: order
