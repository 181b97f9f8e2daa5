---
# Deprecated. The entry point preflight of the role cluster checks the versions, together with the hosts and the settings.
- name: Check the hosts, settings and versions
  ansible.builtin.import_role:
    name: quorate.kubernetes.cluster
    tasks_from: preflight
