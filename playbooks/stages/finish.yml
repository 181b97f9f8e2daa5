---
- name: Check pools, labels and add-ons
  hosts: "{{ lookup('quorate.kubernetes.steps', 'pools', 'finish', want='hosts') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Run the steps of the plan
      ansible.builtin.import_tasks: ../tasks/steps.yml
      vars: {__cluster_stages: [pools, finish], __cluster_mode: in_order}
