---
# The stage finish begins with this one.
- name: Report failed nodes, and update the pools
  hosts: "{{ lookup('quorate.kubernetes.steps', 'pools', want='hosts') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Run the steps of the plan
      ansible.builtin.import_tasks: ../tasks/steps.yml
      vars: {__cluster_stages: [pools], __cluster_mode: in_order}
