---
- name: Begin the batch, or postpone it if the window has ended
  ansible.builtin.include_role:
    name: quorate.kubernetes.cluster
    tasks_from: window
  vars:
    __cluster_window_before: pool_nodes
    __cluster_window_hosts: "{{ __pools_batch }}"
  when: lookup('quorate.kubernetes.plan', 'cluster.has_window')

- name: Update the canary
  ansible.builtin.include_tasks: update_canary.yml
  when: not __pools_are_postponed and __pools_batch is subset(__pools_plan.canaries)

- name: Update the nodes of the batch
  ansible.builtin.include_tasks: update_batch.yml
  when: not __pools_are_postponed and __pools_batch is not subset(__pools_plan.canaries)
