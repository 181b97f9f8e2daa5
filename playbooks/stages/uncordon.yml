---
- name: Uncordon nodes that an interrupted run left cordoned
  hosts: "{{ lookup('quorate.kubernetes.plan', 'changes.uncordon_nodes') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  tasks:
    - name: Uncordon the node, or record that it failed
      ansible.builtin.include_role:
        name: quorate.kubernetes.workers
        tasks_from: uncordon_or_record
