---
- name: Compare the directory with the backup storage
  ansible.builtin.import_tasks: remote.yml
  vars:
    __pki_remote_required: pki
