---
# Last, because Ansible ends the run here if the play has hosts.
- name: Name the workers that were left out
  hosts: "{{ lookup('quorate.kubernetes.plan', 'left_out') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  tasks:
    - name: Report the worker
      ansible.builtin.include_role:
        name: quorate.kubernetes.cluster
        tasks_from: report_left_out
