---
- name: Refuse to run without the playbook
  ansible.builtin.fail:
    msg: >-
      The role adopt cannot run alone, because it relies on the checks and the order of a playbook. It has changed nothing.
      Run the playbook quorate.kubernetes.adopt, or use it with import_playbook.
  # Also with --tags, which would otherwise skip the role without a word.
  tags: [always]
