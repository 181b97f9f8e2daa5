---
- name: Compare binaries, certificates and components
  quorate.kubernetes.compare_host:
  register: __cluster_comparison
