---
# The same tasks that the plan was made from. The module run_check reads their results.
- name: Observe the host again
  ansible.builtin.import_tasks: observe.yml

- name: Look for missing programs again
  ansible.builtin.include_role:
    name: quorate.kubernetes.artifacts
    tasks_from: fetch
  when: inventory_hostname in lookup('quorate.kubernetes.plan', 'programs.hosts')

- name: Compare the member of etcd again
  ansible.builtin.include_role:
    name: quorate.kubernetes.etcd
    tasks_from: plan
  when: __cluster_planned.etcd != 'unchanged' or __cluster_planned.snapshot_timer

- name: Compare the member of the etcd for Events again
  ansible.builtin.include_role:
    name: quorate.kubernetes.etcd
    tasks_from: plan_events
  when: __cluster_planned.events != 'unchanged'

- name: Compare the optional components again
  ansible.builtin.include_role:
    name: quorate.kubernetes.etcd
    tasks_from: plan_options
  when: __cluster_planned.options | length > 0

- name: Compare the control plane again
  ansible.builtin.include_role:
    name: quorate.kubernetes.masters
    tasks_from: plan
  when: __cluster_planned.control_plane | length > 0

- name: Compare the node again
  ansible.builtin.include_role:
    name: quorate.kubernetes.workers
    tasks_from: plan
  when: __cluster_planned.node | length > 0
