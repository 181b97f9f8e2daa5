---
- name: Check the etcd for Events
  ansible.builtin.include_tasks: check_events.yml
  # Check mode has not started its members.
  when: cluster_topology.etcd_events_urls | length > 0 and not ansible_check_mode

- name: Run the hook before_host
  ansible.builtin.include_role:
    name: quorate.kubernetes.cluster
    tasks_from: run_hook
  vars:
    __cluster_hook: before_host
    hook_step: restart_api_servers
  when: "'before_host' in cluster_topology.hooks"

- name: Wait for the other API servers, and restart this one
  ansible.builtin.import_tasks: change_api_server.yml

- name: Run the hook after_host
  ansible.builtin.include_role:
    name: quorate.kubernetes.cluster
    tasks_from: run_hook
  vars:
    __cluster_hook: after_host
    hook_step: restart_api_servers
  when: "'after_host' in cluster_topology.hooks"
