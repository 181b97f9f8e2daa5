---
- name: Save an etcd snapshot
  hosts: "{{ lookup('quorate.kubernetes.plan', 'survey.etcd') if lookup('quorate.kubernetes.plan', __snapshot_if) else [] }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  vars:
    # The field of the plan that says whether it is needed.
    __snapshot_if: survey.etcd
  tasks:
    - name: Save the snapshot from one member
      ansible.builtin.import_role:
        name: quorate.kubernetes.etcd
        tasks_from: snapshot
      # Any healthy member has all data.
      run_once: true
