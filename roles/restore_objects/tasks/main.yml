---
- name: Refuse to run without the playbook
  ansible.builtin.fail:
    msg: >-
      The role restore_objects cannot run alone, because it relies on the checks and the order of a playbook. It has changed nothing.
      Run the playbook quorate.kubernetes.restore_objects, or use it with import_playbook.
  # Also with --tags, which would otherwise skip the role without a word.
  tags: [always]
