---
# After the stage prepare, which opens the firewalls of the hosts.
- name: Check the ports of new hosts
  hosts: "{{ lookup('quorate.kubernetes.plan', 'connections.hosts') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Try the connections
      ansible.builtin.import_role:
        name: quorate.kubernetes.cluster
        tasks_from: check_connections
      vars: {__cluster_check: ports}
