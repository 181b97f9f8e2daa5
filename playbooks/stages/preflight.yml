---
- name: Check all hosts before anything is changed
  # First the nodes: the settings of the check come from the first host, and only nodes have those of the pod network.
  hosts: "{{ lookup('quorate.kubernetes.plan', 'cluster.nodes') + lookup('quorate.kubernetes.plan', 'cluster.hosts') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Report all errors
      ansible.builtin.import_role:
        name: quorate.kubernetes.cluster
        tasks_from: preflight
