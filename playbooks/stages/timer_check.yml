---
# Runs in check mode in place of the playbook of a timer, before the timer is installed. See roles/pki/tasks/timer.yml.
- name: Check what a run of a timer needs
  hosts: localhost:all
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Check the inventory
      ansible.builtin.import_role:
        name: quorate.kubernetes.cluster
        tasks_from: check
      vars: {__cluster_refuses: unusable}

    - name: Check the secrets, the backup storage and the connection to the masters
      ansible.builtin.import_role:
        name: quorate.kubernetes.pki
        tasks_from: timer_needs
      # One answer for all hosts.
      run_once: true
