---
# Tests the cluster with pods, and removes them again: ansible-playbook quorate.kubernetes.smoke_test
# The exit code is 2 if a check fails. --limit chooses the nodes. --check only reads the nodes.
# Usual variables: smoke_test_sample, smoke_test_cordoned, smoke_test_timeout
# Manual: docs/health.md#run-a-smoke-test
- name: Check the inventory, and read the records
  import_playbook: stages/begin.yml
  vars:
    __cluster_lock: false
    __cluster_needs: hosts

- name: Find a master that can run the test
  import_playbook: stages/reachable_master.yml

- name: Test the cluster
  hosts: "{{ lookup('quorate.kubernetes.plan', 'cluster.hosts') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Run the checks
      ansible.builtin.import_role:
        name: quorate.kubernetes.smoke_test
        tasks_from: run

- name: Decide the exit code
  # localhost comes first, so the recap does not name a healthy host as failed. With --limit, it is the first host of the run.
  hosts: localhost:all
  strategy: ansible.builtin.linear
  gather_facts: false
  tasks:
    - name: Fail if a check has failed
      ansible.builtin.import_role:
        name: quorate.kubernetes.smoke_test
        tasks_from: verdict
