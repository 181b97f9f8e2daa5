---
- name: Check that the window has not ended
  hosts: "{{ lookup('quorate.kubernetes.plan', 'cluster.hosts') if lookup('quorate.kubernetes.plan', 'cluster.has_window') else [] }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Open the window
      ansible.builtin.import_role:
        name: quorate.kubernetes.cluster
        tasks_from: window
      vars: {__cluster_window_state: opened}
