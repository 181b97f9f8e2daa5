---
- name: Take the run lock
  ansible.builtin.include_role:
    name: quorate.kubernetes.cluster
    tasks_from: lock
  vars:
    __cluster_lock: true
    __cluster_purpose: use  # etcd is healed also while no master answers
    __cluster_run: "{{ cluster_topology.run }}"

# Ask again, because another run may have finished a replacement before this one took the lock.
- name: Query the members again
  ansible.builtin.import_tasks: etcd_status.yml

- name: Remove members that answer again from the record
  quorate.kubernetes.step:
    run: _operations/_heal/_heal_step.py
    directory: "{{ __heal_directory }}"
    members: "{{ cluster_topology.etcd }}"
    spares: "{{ cluster_topology.etcd_spares }}"
    replaced: "{{ cluster_topology.etcd_replaced }}"
    views: "{{ __heal_views }}"
    state: cancelled
  # One record for all hosts.
  run_once: true
  register: __heal_cancelled

- name: Report the result
  ansible.builtin.debug:
    msg: "{{ __heal_cancelled.plan or 'Nothing was changed. ' ~ __heal_cancelled.decision.action ~ ': ' ~ __heal_cancelled.decision.reason }}"
  # One report for all hosts.
  run_once: true
