---
- name: Check the inventory, and take its lock if the run needs it
  ansible.builtin.import_tasks: check.yml

- name: Take the run lock, if the run needs it, and read the records
  quorate.kubernetes.step:
    run: _state/_lock/_cluster_lock_step.py
    state: "{{ 'claimed' if __cluster_lock else 'read' }}"
    host: "{{ __cluster_lock_host }}"
    update: "{{ __cluster_updates_records }}"
  delegate_to: "{{ __cluster_lock_host }}"  # also if the limit leaves it out
  loop: "{{ lookup('quorate.kubernetes.plan', 'cluster.lock') }}"
  loop_control:
    loop_var: __cluster_lock_host
    break_when: __cluster_claimed is failed or __cluster_claimed is skipped or __cluster_claimed.enough
  register: __cluster_claimed
  # One lock for all hosts.
  run_once: true

- name: Ask the cluster whether this checkout is up to date
  ansible.builtin.import_tasks: witness.yml
