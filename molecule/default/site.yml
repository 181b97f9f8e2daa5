---
- name: Run the installed playbook site
  import_playbook: quorate.kubernetes.site
