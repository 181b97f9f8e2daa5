---
# __cluster_hook is the name of a hook that runs once for the whole cluster.
- name: Run the hook, if the inventory has it
  # A syntax check has no name of a hook.
  hosts: "{{ lookup('quorate.kubernetes.plan', 'cluster.hosts') if __cluster_hook | default('') in __cluster_hooks else [] }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  vars:
    __cluster_hooks: "{{ lookup('quorate.kubernetes.plan', 'cluster.hooks') }}"
  tasks:
    - name: Run its tasks
      ansible.builtin.include_role:
        name: quorate.kubernetes.cluster
        tasks_from: hook
      # On any host. The tasks say where they run.
      run_once: true
