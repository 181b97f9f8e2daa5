---
- name: Check the inventory, take the run lock, and read the records
  import_playbook: begin.yml
  vars: {__cluster_observes: inventory}

- name: Observe every host
  import_playbook: observe_hosts.yml
