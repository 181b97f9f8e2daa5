---
# The rules are in plugins/plugin_utils/_plan/_rollout/_rollout_plan.py.
- name: Decide the order in which hosts are changed
  quorate.kubernetes.step:
    run: _plan/_run/_run_plan_step.py
    part: order
  run_once: true
