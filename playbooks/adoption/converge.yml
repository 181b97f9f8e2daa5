---
# The stages of site that bring adopted hosts up to date, such as with the snapshot timer or a changed flag.
- name: Install binaries and certificates
  import_playbook: ../stages/prepare.yml
- name: Plan the changes
  import_playbook: ../stages/plan.yml
- name: Change etcd and the control plane
  import_playbook: ../stages/control_plane.yml
- name: Change the nodes
  import_playbook: ../stages/nodes.yml
