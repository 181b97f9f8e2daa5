---
# Builds the cluster that the inventory describes, or changes it to match. Run it as often as you like.
- name: Check the inventory and observe the hosts
  import_playbook: stages/observe.yml
  vars: {__cluster_installs: true, __cluster_leaves_out: true}
- name: Check the plan files, if there are any
  import_playbook: stages/check_plan_files.yml
  vars: {__plan_playbook: site}
- name: Read the state of the cluster, if versions change
  import_playbook: stages/cluster_state.yml
- name: Check the hosts and versions
  import_playbook: stages/preflight.yml
- name: Preview the changes, if there are plan files
  import_playbook: stages/preview.yml
  vars: {__plan_playbook: site}

- name: Run the hook before_run
  import_playbook: stages/hook.yml
  vars: {__cluster_hook: before_run}
- name: Install programs and certificates
  import_playbook: stages/prepare.yml
- name: Plan the changes
  import_playbook: stages/plan.yml

- name: Change etcd
  import_playbook: stages/etcd.yml
- name: Change the control plane
  import_playbook: stages/control_plane.yml
- name: Change the nodes
  import_playbook: stages/nodes.yml

- name: Finish the cluster
  import_playbook: stages/finish.yml
- name: Check that the run has done its plan
  import_playbook: stages/verify.yml
- name: Run the hook after_run
  import_playbook: stages/hook.yml
  vars: {__cluster_hook: after_run}
- name: Release the lock of the cluster
  import_playbook: stages/unlock.yml
- name: Write the plan files, if there are any
  import_playbook: stages/write_plan_files.yml
  vars: {__plan_playbook: site}
- name: Name the workers that were left out
  import_playbook: stages/left_out.yml
