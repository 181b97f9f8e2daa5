---
# __cluster_hook is the name of the hook.
- name: Run the hook, if the inventory has it
  ansible.builtin.include_tasks: run_hook.yml
  when: __cluster_hook in cluster_topology.hooks
