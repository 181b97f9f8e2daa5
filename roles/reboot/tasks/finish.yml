---
- name: Run the hook after_host
  ansible.builtin.include_role:
    name: quorate.kubernetes.cluster
    tasks_from: run_hook
  vars:
    __cluster_hook: after_host
    hook_step: reboot_hosts
  when: "'after_host' in cluster_topology.hooks"

- name: Delete the record of the reboot
  quorate.kubernetes.builtin:
    module: file
    arguments:
      path: "{{ __reboot_record }}"
      state: absent
