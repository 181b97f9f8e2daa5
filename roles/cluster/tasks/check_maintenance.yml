---
- name: Check that the run can do without the hosts that are out for maintenance
  quorate.kubernetes.step:
    run: _plan/_maintenance/_maintenance_check_step.py
    needs: "{{ __cluster_needs or __cluster_observes or 'inventory' }}"
  # One answer for all hosts.
  run_once: true
