---
- name: Check the inventory with the new spares
  ansible.builtin.include_role:
    name: quorate.kubernetes.cluster
    tasks_from: check
  vars:
    __cluster_lock: true
    # New hosts have no topology yet.
    __cluster_run: >-
      {{ ansible_play_hosts | map('extract', hostvars) | selectattr('cluster_topology', 'defined') | map(attribute='cluster_topology.run') | first }}

# A machine takes minutes to boot, and the member may be back by now.
- name: Query the members again
  ansible.builtin.import_tasks: etcd_status.yml
  when: inventory_hostname in cluster_topology.etcd

- name: Decide again
  ansible.builtin.import_tasks: decide.yml
  vars:
    __heal_has_called_hook: true
