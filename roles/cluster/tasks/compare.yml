---
- name: Compare binaries, certificates and components
  quorate.kubernetes.step:
    run: _define/_compare_host_step.py
  register: __cluster_comparison
