---
# Ansible loads filters and tests at their first use. In a task, that is a new process each time. These processes inherit what a play has loaded.
- name: Load the filters once
  hosts: "{{ [{} | quorate.kubernetes.merge_settings] | select('string') | list }}"  # none
  strategy: ansible.builtin.linear
  gather_facts: false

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
      vars:
        __cluster_observes: inventory

    - name: Take the lock of the cluster
      ansible.builtin.import_role:
        name: quorate.kubernetes.cluster
        tasks_from: lock

- name: Check that no other run has changed the remote before this one got the lock
  hosts: "{{ lookup('quorate.kubernetes.plan', 'cluster.with_remote') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Compare the folder with the remote
      ansible.builtin.include_role:
        name: quorate.kubernetes.pki
        tasks_from: remote
      vars:
        __pki_remote_state: current
      # They are files of the control node.
      run_once: true

- name: Observe every host
  import_playbook: observe_hosts.yml
