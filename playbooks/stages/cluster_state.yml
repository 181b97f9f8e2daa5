---
- name: Read the cluster from the API, if versions change
  hosts: "{{ lookup('quorate.kubernetes.plan', 'survey.other_version') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Query the API
      ansible.builtin.include_role:
        name: quorate.kubernetes.upgrade
        tasks_from: cluster
      # The result applies to the whole cluster.
      run_once: true

- name: Read the members of etcd, if versions change
  # Prefer a member that answers through the quorum.
  hosts: "{{ lookup('quorate.kubernetes.plan', 'survey.etcd') if lookup('quorate.kubernetes.plan', 'survey.other_version') else [] }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Query etcd
      ansible.builtin.include_role:
        name: quorate.kubernetes.etcd
        tasks_from: leader
      # The result applies to the whole cluster.
      run_once: true
