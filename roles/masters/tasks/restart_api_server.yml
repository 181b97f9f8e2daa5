---
- name: Run the hook before_host
  ansible.builtin.include_role:
    name: quorate.kubernetes.cluster
    tasks_from: hook
  vars:
    __cluster_hook: before_host
    hook_step: restart_api_servers

- name: Wait until all other API servers are ready
  ansible.builtin.import_tasks: wait_for_others.yml
  when: masters_plan.actions.get('kube-apiserver') == 'restart'

# The control node renders the definition in vars/main/components.yml again. On the host, plugins/module_utils/_components/_apply.py writes the unit
# and its files, and restarts the component.
- name: Restart the API server
  quorate.kubernetes.components:
    components: "{{ __masters_components | selectattr('name', 'equalto', 'kube-apiserver') }}"

- name: Run the hook after_host
  ansible.builtin.include_role:
    name: quorate.kubernetes.cluster
    tasks_from: hook
  vars:
    __cluster_hook: after_host
    hook_step: restart_api_servers
