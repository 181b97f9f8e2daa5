---
- name: Save a snapshot of etcd
  hosts: "{{ lookup('quorate.kubernetes.plan', 'survey.etcd') if __snapshot_needed | default(true) else [] }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Save the snapshot from one member
      ansible.builtin.import_role:
        name: quorate.kubernetes.etcd
        tasks_from: snapshot
      # Any healthy member has all data.
      run_once: true
