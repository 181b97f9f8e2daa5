---
# Besides Ansible, _one_pass.py reads this file.
# Before you edit it, see plugins/plugin_utils/_definitions/README.md.

- name: Fetch and verify the missing binaries
  ansible.builtin.import_tasks: install.yml
  vars:
    artifacts_state: fetched
    # The plan of the run has the hosts that lack programs.
    __artifacts_group: ""
