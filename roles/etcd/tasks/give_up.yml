---
# Deprecated name of the entry point remove_corrupt_member.
- name: Run the entry point remove_corrupt_member
  ansible.builtin.import_tasks: remove_corrupt_member.yml
