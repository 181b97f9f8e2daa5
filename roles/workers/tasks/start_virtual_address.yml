---
# For the playbook restore. The masters elect its holder while their API servers start.
- name: Load the variables of the load balancer
  ansible.builtin.import_role:
    name: quorate.kubernetes.load_balancer
    tasks_from: definition
    public: true

- name: Offer the virtual address
  quorate.kubernetes.components:
    components: "{{ load_balancer_virtual_components }}"
    wait: false
