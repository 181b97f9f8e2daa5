---
# __cluster_hooks lists hooks that run once for the whole cluster, on any host. Their tasks say where they run.
- name: Run each hook that the inventory has
  ansible.builtin.include_tasks: run_hook.yml
  loop: "{{ __cluster_hooks | select('in', cluster_topology.hooks) | list }}"
  loop_control:
    loop_var: __cluster_hook
  vars:
    hook_hosts_left: "{{ lookup('quorate.kubernetes.plan', 'postponed.hosts') }}"
