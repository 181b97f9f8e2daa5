---
- name: Check that no master or member stops while another one is out
  quorate.kubernetes.maintenance_check:
    stops: "{{ __remove_hosts + __remove_members }}"
    bans: "{{ remove_compromised }}"
