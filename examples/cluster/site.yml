---
- name: Build the cluster, or apply changes of the inventory
  ansible.builtin.import_playbook: quorate.kubernetes.site
