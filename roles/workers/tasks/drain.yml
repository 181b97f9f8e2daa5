---
- name: Run the hook before_drain
  ansible.builtin.include_role:
    name: quorate.kubernetes.cluster
    tasks_from: run_hook
  vars:
    __cluster_hook: before_drain
  when: __workers_step.drained and 'before_drain' in cluster_topology.hooks

- name: Drain the node
  ansible.builtin.import_tasks: drain_node.yml

- name: Run the hook after_drain
  ansible.builtin.include_role:
    name: quorate.kubernetes.cluster
    tasks_from: run_hook
  vars:
    __cluster_hook: after_drain
  when: __workers_step.drained and 'after_drain' in cluster_topology.hooks
