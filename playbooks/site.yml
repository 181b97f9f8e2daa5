---
# Builds the cluster that the inventory describes, or changes it to match. Run it as often as you like.
# Manual: docs/get-started.md
- name: Check the inventory and observe the hosts
  import_playbook: stages/observe.yml
  vars:
    __cluster_installs: true
    __cluster_manifests: true
    __cluster_refuses: ineffective
    __cluster_playbook: {name: site, leaves_out: true, manages_addons: true, renews_pods: true, tests_canaries: true}
- name: Begin the preview, if there are plan files
  import_playbook: stages/begin_preview.yml
- name: Read the cluster state, if versions change
  import_playbook: stages/cluster_state.yml
- name: Check the hosts and versions
  import_playbook: stages/preflight.yml
- name: Preview the changes, if there are plan files
  import_playbook: stages/preview.yml
- name: Check the approved plan, and run hooks
  import_playbook: stages/before_changes.yml
  vars: {__cluster_hooks: [before_run]}

- name: Install binaries and certificates
  import_playbook: stages/prepare.yml
- name: Check the ports of new hosts
  import_playbook: stages/check_ports.yml
- name: Plan the changes
  import_playbook: stages/plan.yml
- name: Change etcd and the control plane
  import_playbook: stages/control_plane.yml
- name: Start nodes, and make room for pods
  import_playbook: stages/start_nodes.yml
- name: Check the network of new hosts, if they get evicted pods
  import_playbook: stages/check_network.yml
  vars: {__check_network_if: run.drains_hosts}
- name: Restart nodes
  import_playbook: stages/restart_nodes.yml
- name: Check the network of new hosts
  import_playbook: stages/check_network.yml
- name: Apply pools, labels and add-ons
  import_playbook: stages/finish.yml

- name: Check that the run has completed its plan
  import_playbook: stages/verify.yml
- name: Run hooks, write the plan files, and release the run lock
  import_playbook: stages/unlock.yml
  vars: {__cluster_hooks: [after_run]}
- name: Name the workers that were left out
  import_playbook: stages/left_out.yml
