---
- name: Check that no master or member stops while another one is out
  quorate.kubernetes.step:
    run: _plan/_maintenance/_maintenance_check_step.py
    stops: "{{ __remove_hosts + __remove_members }}"
    bans: "{{ remove_compromised }}"
  run_once: true
