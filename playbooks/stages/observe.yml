---
# Ansible loads filters and tests at their first use. In a task, that is a new process each time. These processes inherit what a play has loaded.
- name: Load the filters once
  hosts: "{{ [{} | quorate.kubernetes.merge_settings] | select('string') | list }}"  # none
  strategy: ansible.builtin.linear
  gather_facts: false

- name: Check the inventory, take the lock, and read the records
  import_playbook: begin.yml
  vars: {__cluster_observes: inventory}

- name: Observe every host
  import_playbook: observe_hosts.yml
