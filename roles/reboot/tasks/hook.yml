---
# The step is one of this role, so that the hook can read its defaults.
- name: Run the hook of the step
  ansible.builtin.import_role:
    name: quorate.kubernetes.cluster
    tasks_from: host_hook
