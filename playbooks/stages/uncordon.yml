---
- name: Uncordon nodes that an interrupted run left cordoned
  hosts: "{{ lookup('quorate.kubernetes.plan', 'changes.uncordon_nodes') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  tasks:
    - name: Uncordon the node, or record that it failed
      vars:
        __fail_on_lost_connection: true
      block:
        - name: Uncordon the node
          ansible.builtin.include_role:
            name: quorate.kubernetes.workers
            tasks_from: uncordon
      rescue:
        - name: Record the failure
          ansible.builtin.include_role:
            name: quorate.kubernetes.upgrade
            tasks_from: record_failure
