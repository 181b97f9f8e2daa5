---
- name: Compare the folder with the remote
  ansible.builtin.import_tasks: remote.yml
  vars:
    __pki_remote_required: pki
