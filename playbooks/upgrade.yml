---
# Upgrades a running cluster: ansible-playbook quorate.kubernetes.upgrade -e cluster_version=1.37.4
# Packages that the inventory does not name get the defaults of the collection, if these are newer.
# It has the same stages as site, but saves a snapshot first, and drains nodes whose pods cannot stay.
# --check prints the order and everything that prevents the upgrade.
# Usual variables: cluster_version, upgrade_trial, upgrade_only, upgrade_batch, cluster_window_end
# Manual: docs/upgrades.md
- name: Check the inventory and observe the hosts
  import_playbook: stages/observe.yml
  vars:
    __cluster_installs: true
    __cluster_manifests: true
    __cluster_refuses: ineffective
    __cluster_playbook:
      {name: upgrade, leaves_out: true, manages_addons: true, renews_pods: true, tests_canaries: true, drains: true, upgrades: true, fits_window: true}
- name: Check the window, if the run has one
  import_playbook: stages/open_window.yml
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
  vars: {__cluster_hooks: [before_run, before_upgrade]}

- name: Install binaries and certificates
  import_playbook: stages/prepare.yml
- name: Check the ports of new hosts
  import_playbook: stages/check_ports.yml
- name: Plan the changes
  import_playbook: stages/plan.yml
- name: Save an etcd snapshot, if anything is restarted
  import_playbook: stages/snapshot.yml
  vars: {__snapshot_if: order.steps}
- name: Begin the control plane, unless the window has ended
  hosts: "{{ lookup('quorate.kubernetes.plan', 'changes.need_order') if lookup('quorate.kubernetes.plan', 'cluster.has_window') else [] }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Begin the masters and etcd nodes, or postpone all hosts
      ansible.builtin.import_role:
        name: quorate.kubernetes.cluster
        tasks_from: window
      vars: {__cluster_window_before: control_plane}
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
  vars: {__cluster_hooks: [after_upgrade, after_run]}
- name: Name the workers that were left out
  import_playbook: stages/left_out.yml
- name: Set the exit code, if the window has ended
  import_playbook: stages/end_window.yml
