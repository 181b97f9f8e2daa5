---
- name: Fetch and verify the missing binaries
  ansible.builtin.import_tasks: install.yml
  vars:
    artifacts_state: fetched
    # The plan of the run has the hosts that lack programs.
    __artifacts_group: ""
