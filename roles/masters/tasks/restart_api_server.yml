---
- name: Run the hook before_host
  ansible.builtin.include_role:
    name: quorate.kubernetes.cluster
    tasks_from: run_hook
  vars:
    __cluster_hook: before_host
    hook_step: restart_api_servers
  when: "'before_host' in cluster_topology.hooks"

- name: Restart the API server
  ansible.builtin.import_tasks: change_api_server.yml

- name: Run the hook after_host
  ansible.builtin.include_role:
    name: quorate.kubernetes.cluster
    tasks_from: run_hook
  vars:
    __cluster_hook: after_host
    hook_step: restart_api_servers
  when: "'after_host' in cluster_topology.hooks"
