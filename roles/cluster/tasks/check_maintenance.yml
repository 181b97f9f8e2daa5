---
- name: Check that the run can do without the hosts that are out for maintenance
  quorate.kubernetes.maintenance_check:
    needs: "{{ __cluster_needs or __cluster_observes or 'inventory' }}"
  # One answer for all hosts.
  run_once: true
