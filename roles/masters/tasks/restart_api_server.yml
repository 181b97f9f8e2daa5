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

# If the etcd for Events is given up because it has lost its quorum, no API server is ready. The restart of one that is not makes nothing worse.
# Likewise if a trial is rolled back because its API servers fail.
- name: Ask whether this API server is ready
  quorate.kubernetes.api_servers_info:
    servers: {own: "{{ __masters_local }}"}
  when: lookup('quorate.kubernetes.plan', 'survey.former_events') | length > 0 or cluster_topology.trial.request == 'rollback'
  register: __masters_own

- name: Wait until all other API servers are ready
  ansible.builtin.import_tasks: wait_for_others.yml
  when:
    - "'restart' in __masters_serving | select('in', masters_plan.actions) | map('extract', masters_plan.actions)"
    - not __masters_own.servers.own | default('')

# The control node renders the definition in vars/main/components.yml again. On the host, plugins/module_utils/_components/_apply.py writes the unit
# and its files, and restarts the component.
- name: Restart the API server
  quorate.kubernetes.components:
    components: "{{ __masters_components | selectattr('name', 'in', __masters_serving) }}"

- name: Run the hook after_host
  ansible.builtin.include_role:
    name: quorate.kubernetes.cluster
    tasks_from: run_hook
  vars:
    __cluster_hook: after_host
    hook_step: restart_api_servers
  when: "'after_host' in cluster_topology.hooks"
