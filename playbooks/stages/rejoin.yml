---
- name: Let members with damaged data join again
  hosts: "{{ lookup('quorate.kubernetes.steps', 'rejoin', want='hosts') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Run the steps of the plan
      ansible.builtin.import_tasks: ../tasks/steps.yml
      vars: {__cluster_stages: [rejoin], __cluster_mode: in_order}
