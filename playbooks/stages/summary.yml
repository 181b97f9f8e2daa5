---
- name: Report what was restarted
  hosts: "{{ lookup('quorate.kubernetes.plan', 'cluster.nodes') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  tasks:
    - name: Report the downtime of each component
      ansible.builtin.import_role:
        name: quorate.kubernetes.upgrade
        tasks_from: summary
      # One summary of all hosts.
      run_once: true
