---
- name: Reset the host to its original state
  import_playbook: quorate.kubernetes.reset
  vars:
    reset_confirmed: true
    reset_delete_data: true
