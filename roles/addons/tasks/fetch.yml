---
- name: Fetch and check the add-ons
  quorate.kubernetes.step:
    run: _operations/_addons/_addons_step.py
    state: fetched
