---
- name: Start nodes, and make room for pods
  import_playbook: start_nodes.yml
- name: Restart nodes
  import_playbook: restart_nodes.yml
