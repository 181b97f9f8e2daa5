---
# Besides Ansible, _one_pass.py reads this file.
# Before you edit it, see plugins/plugin_utils/_definitions/README.md.

- name: Check the data of the members
  ansible.builtin.import_tasks: check_data.yml

- name: Compare the member with its definition
  quorate.kubernetes.component_plan:
    components: "{{ __etcd_components }}"
    also:
      returns: "{{ __etcd_decision.returns }}"
      store_network: "{{ etcd_flannel | bool and not cluster_topology.network.is_own }}"
    files: "{{ __etcd_snapshot_wanted if etcd_snapshot_schedule else __etcd_snapshot_absent }}"
    action: "{{ __etcd_decision.action if __etcd_decision.action in ['bootstrap', 'join'] else omit }}"
  vars:
    __etcd_decision: "{{ etcd_bootstrap_plan.hosts[inventory_hostname] }}"
  register: etcd_plan
