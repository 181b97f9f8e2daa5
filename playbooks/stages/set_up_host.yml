---
# The stages of site that change hosts, without pools and add-ons.
- name: Install binaries and certificates
  import_playbook: prepare.yml
- name: Check the ports of a reinstalled host
  import_playbook: check_ports.yml
- name: Plan the changes
  import_playbook: plan.yml
- name: Change etcd and the control plane
  import_playbook: control_plane.yml
- name: Change the node
  import_playbook: nodes.yml
- name: Report if the node has failed
  import_playbook: report_failures.yml
- name: Check the network of a reinstalled host
  import_playbook: check_network.yml
- name: Check that the run has completed its plan
  import_playbook: verify.yml
