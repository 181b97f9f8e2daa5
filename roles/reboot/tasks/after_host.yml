---
- name: Run the hook after_host
  ansible.builtin.import_role:
    name: quorate.kubernetes.cluster
    tasks_from: run_hook
  vars:
    __cluster_hook: after_host
    hook_step: reboot_hosts
