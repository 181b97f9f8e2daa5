---
# Before the add-ons, which would only time out without the pod network.
- name: Check the network of new hosts
  hosts: "{{ lookup('quorate.kubernetes.plan', 'connections.hosts') if lookup('quorate.kubernetes.plan', __check_network_if) else [] }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  vars:
    # The field of the plan that says whether it is needed.
    __check_network_if: connections.hosts
  tasks:
    - name: Try the connections
      ansible.builtin.import_role:
        name: quorate.kubernetes.cluster
        tasks_from: check_connections
      vars: {__cluster_check: network}
