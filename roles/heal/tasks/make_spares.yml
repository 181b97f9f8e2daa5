---
- name: Take the run lock
  ansible.builtin.include_role:
    name: quorate.kubernetes.cluster
    tasks_from: lock
  vars:
    __cluster_lock: true
    __cluster_purpose: use  # etcd is healed also while no master answers
    __cluster_run: "{{ cluster_topology.run }}"

# The task before has begun a new plan.
- name: Put the decision into the plan again
  ansible.builtin.import_tasks: plan.yml

- name: Create each spare
  ansible.builtin.include_tasks: make_spare.yml
  loop: "{{ __heal_decided.machines }}"
  loop_control:
    loop_var: __heal_machine
  # One machine for each dead member, not one for each host.
  run_once: true

- name: Read the inventory again, which has the spares now
  ansible.builtin.meta: refresh_inventory
