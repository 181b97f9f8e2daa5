---
# Deprecated name of the entry point report_failure.
- name: Run the entry point report_failure
  ansible.builtin.import_tasks: report_failure.yml
