---
- name: Read the cluster state, if versions change
  hosts: "{{ lookup('quorate.kubernetes.steps', 'cluster_state', want='hosts') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Run the steps of the plan
      ansible.builtin.import_tasks: ../tasks/steps.yml
      vars: {__cluster_stages: [cluster_state], __cluster_mode: in_order}
