---
# A play of its own, because a window that ends there postpones the steps below.
- name: Report failed nodes, and update the pools
  import_playbook: pools.yml

- name: Check labels and add-ons
  hosts: "{{ lookup('quorate.kubernetes.steps', 'finish', want='hosts') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Run the steps of the plan
      ansible.builtin.import_tasks: ../tasks/steps.yml
      vars: {__cluster_stages: [finish], __cluster_mode: in_order}
