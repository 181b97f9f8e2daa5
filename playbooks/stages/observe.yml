---
- name: Check the inventory
  # localhost, so that an inventory without hosts is an error too. all, so that the check also runs with a limit.
  hosts: localhost:all
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Check the inventory
      ansible.builtin.import_role:
        name: quorate.kubernetes.cluster
        tasks_from: check

- name: Observe every host
  import_playbook: observe_hosts.yml
