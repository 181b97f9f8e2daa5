---
# Besides Ansible, _one_pass.py reads this file.
# Before you edit it, see plugins/plugin_utils/_definitions/README.md.

# For hosts that only run etcd. On nodes, the role workers does it.
- name: Load the variables of node_exporter
  ansible.builtin.import_role:
    name: quorate.kubernetes.node
    tasks_from: definition
    public: true

- name: Load the variables of the metrics proxy
  ansible.builtin.import_role:
    name: quorate.kubernetes.monitoring
    tasks_from: definition
    public: true

- name: Load the variables of the log shipper
  ansible.builtin.import_role:
    name: quorate.kubernetes.log_shipper
    tasks_from: definition
    public: true
