---
# __cluster_hooks lists the hooks that run here.
- name: Check the approved plan, and run hooks
  hosts: "{{ lookup('quorate.kubernetes.steps', 'before_changes', want='hosts') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Run the steps of the plan
      ansible.builtin.import_tasks: ../tasks/steps.yml
      vars: {__cluster_stages: [before_changes], __cluster_mode: once}
