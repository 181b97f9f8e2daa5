---
# Hooks that run after the restart of a node may read the defaults of these roles.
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
