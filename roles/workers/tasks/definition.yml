---
# Besides Ansible, _one_pass.py reads this file.
# Before you edit it, see plugins/plugin_utils/_definitions/README.md.

# __workers_components uses the variables of these roles.
- name: Load the variables of the prerequisites
  ansible.builtin.import_role:
    name: quorate.kubernetes.node
    tasks_from: definition
    public: true

- name: Load the variables of the container runtime
  ansible.builtin.import_role:
    name: quorate.kubernetes.container_runtime
    tasks_from: definition
    public: true

- name: Load the variables of the load balancer
  ansible.builtin.import_role:
    name: quorate.kubernetes.load_balancer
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

- name: Load the flannel variables
  ansible.builtin.import_role:
    name: quorate.kubernetes.flannel
    tasks_from: definition
    public: true
