---
- name: Restart nodes, masters first and one at a time, then workers in batches
  hosts: "{{ lookup('quorate.kubernetes.plan', 'order.restart_nodes.hosts') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  serial: "{{ lookup('quorate.kubernetes.plan', 'order.restart_nodes.batches') }}"
  tasks:
    - name: Restart the nodes of the batch
      ansible.builtin.import_tasks: ../tasks/batch.yml
      vars: {__cluster_stages: [restart_node]}
