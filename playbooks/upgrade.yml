---
# Upgrades a running cluster: ansible-playbook -i INVENTORY quorate.kubernetes.upgrade -e cluster_version=1.37.1
# It has the same stages as site, but saves a snapshot first and drains the nodes. --check prints the order and everything that prevents the upgrade.
- name: Check the inventory and observe the hosts
  import_playbook: stages/observe.yml
  vars: {__cluster_installs: true, __cluster_leaves_out: true}
- name: Check the plan files, if there are any
  import_playbook: stages/check_plan_files.yml
  vars: {__plan_playbook: upgrade}
- name: Read the state of the cluster
  import_playbook: stages/cluster_state.yml
- name: Check the hosts and versions
  import_playbook: stages/preflight.yml
  vars: {upgrade_minor: true}
- name: Preview the changes, if there are plan files
  import_playbook: stages/preview.yml
  vars: {__plan_playbook: upgrade, __plan_drains: true}

- name: Run the hook before_run
  import_playbook: stages/hook.yml
  vars: {__cluster_hook: before_run}
- name: Run the hook before_upgrade
  import_playbook: stages/hook.yml
  vars: {__cluster_hook: before_upgrade}
- name: Install programs and certificates
  import_playbook: stages/prepare.yml
- name: Plan the changes
  import_playbook: stages/plan.yml
  vars: {__plan_drains: true}
- name: Save a snapshot of etcd, if anything is restarted
  import_playbook: stages/snapshot.yml
  vars: {__snapshot_needed: "{{ lookup('quorate.kubernetes.plan', 'order.steps') | length > 0 }}"}

- name: Change etcd
  import_playbook: stages/etcd.yml
- name: Change the control plane
  import_playbook: stages/control_plane.yml
- name: Change the nodes
  import_playbook: stages/nodes.yml
  vars: {__plan_drains: true}

- name: Finish the cluster
  import_playbook: stages/finish.yml
- name: Report what was restarted
  import_playbook: stages/summary.yml
- name: Check that the run has done its plan
  import_playbook: stages/verify.yml
- name: Run the hook after_upgrade
  import_playbook: stages/hook.yml
  vars: {__cluster_hook: after_upgrade}
- name: Run the hook after_run
  import_playbook: stages/hook.yml
  vars: {__cluster_hook: after_run}
- name: Release the lock of the cluster
  import_playbook: stages/unlock.yml
- name: Write the plan files, if there are any
  import_playbook: stages/write_plan_files.yml
  vars: {__plan_playbook: upgrade}
- name: Name the workers that were left out
  import_playbook: stages/left_out.yml
